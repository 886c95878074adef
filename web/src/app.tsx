// The page: the ways around it, the screen that the address names, and what may lie over each screen.
import type { FunctionComponent } from "preact";
import { AwayBanner } from "./parts/away_banner";
import { ContainerMenu } from "./parts/container_menu";
import { JobTray } from "./parts/job_tray";
import { KeysDialog } from "./parts/keys_dialog";
import { LostHosts } from "./parts/lost_hosts";
import { MoveDialog } from "./parts/move_dialog";
import { QuestionDialog } from "./parts/question";
import { SideBar } from "./parts/side_bar";
import { connection, isStale } from "./herd/live";
import { route } from "./navigation";
import type { Screen } from "./routes";
import { ClustersScreen } from "./screens/clusters";
import { ContainerScreen } from "./screens/container";
import { ContainersScreen } from "./screens/containers";
import { CreateScreen } from "./screens/create";
import { DeployScreen } from "./screens/deploy";
import { EventsScreen } from "./screens/events";
import { HerdScreen } from "./screens/herd";
import { HostsScreen } from "./screens/hosts";
import { RoutesScreen } from "./screens/http_routes";
import { ImagesScreen } from "./screens/images";
import { JobScreen } from "./screens/job";
import { JobsScreen } from "./screens/jobs";
import { LogsScreen } from "./screens/logs";
import { NetworksScreen } from "./screens/networks";
import { OverviewScreen } from "./screens/overview";
import { ProjectScreen } from "./screens/project";
import { ServicesScreen } from "./screens/services";
import { SignIn } from "./screens/sign_in";
import { StandbysScreen } from "./screens/standbys";
import { TimelineScreen } from "./screens/timeline";
import { VolumesScreen } from "./screens/volumes";
import { caller, signInAsked } from "./session";

const screens: Record<Screen, FunctionComponent> = {
  overview: OverviewScreen,
  project: ProjectScreen,
  timeline: TimelineScreen,
  herd: HerdScreen,
  containers: ContainersScreen,
  container: ContainerScreen,
  create: CreateScreen,
  services: ServicesScreen,
  routes: RoutesScreen,
  deploy: DeployScreen,
  clusters: ClustersScreen,
  jobs: JobsScreen,
  job: JobScreen,
  hosts: HostsScreen,
  images: ImagesScreen,
  volumes: VolumesScreen,
  standbys: StandbysScreen,
  networks: NetworksScreen,
  events: EventsScreen,
  logs: LogsScreen,
};

export function App() {
  if (signInAsked.value) return <SignIn why={signInAsked.value.why} />;
  if (!caller.value) return <Greeting />;
  const Shown = screens[route.value.screen];
  return (
    <div class={isStale.value ? "page stale" : "page"}>
      <a class="skip" href="#main" onClick={skipToMain}>
        Skip to the content
      </a>
      <SideBar />
      <main id="main" tabIndex={-1}>
        <AwayBanner />
        <LostHosts />
        <Shown key={route.value.screen + route.value.id} />
      </main>
      <JobTray />
      <ContainerMenu />
      <QuestionDialog />
      <MoveDialog />
      <KeysDialog />
    </div>
  );
}

/** The fragment is the route's, so the link must not change it. */
function skipToMain(event: Event): void {
  event.preventDefault();
  document.getElementById("main")?.focus();
}

/** Before the host has said who we are. */
function Greeting() {
  return (
    <main class="greeting" aria-busy="true">
      <p role="status">{connection.value.state === "away" ? "The host does not answer. Trying again…" : "Asking the herd…"}</p>
    </main>
  );
}
