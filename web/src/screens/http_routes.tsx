// HTTP routes with their containers and certificates.
import { count, formatMoment } from "../format";
import { certificateText, shownContainers, stateOfRoute, urlOf, type Certificate, type HttpRoute, type RouteList } from "../herd/http_routes";
import { ActionButton } from "../parts/action_button";
import { Empty, Screen } from "../parts/screen";
import { StateMark } from "../parts/state_mark";
import { useAnswer } from "../parts/use_answer";
import { WorkCard } from "../parts/work_card";
import { writeRoute } from "../routes";
import { caller } from "../session";

const marks = { "ready": "running", "not ready": "unhealthy", "host away": "unknown" };

function Failure({ certificate }: { certificate: Certificate | null }) {
  if (!certificate?.error) return null;
  return <p class="problem">{certificate.error}. It is tried again at {formatMoment(certificate.next_attempt ?? 0)}.</p>;
}

function Retry({ certificate }: { certificate: Certificate | null }) {
  if (!certificate?.error || caller.value?.role !== "admin") return null;
  return <ActionButton label="Try again now" action="renew-certificate" fields={{ name: certificate.name }} />;
}

function RouteCard({ route }: { route: HttpRoute }) {
  const { certificate, labels } = route;
  const url = urlOf(route);
  const facts = [
    certificateText(certificate),
    route.private && "private",
    ...Object.entries(labels).map(([label, value]) => `${label.replace("dockherd.http.", "")}: ${value}`),
  ];
  const actions = <><Retry certificate={certificate} />{url && <a class="button" href={url} target="_blank" rel="noreferrer">Open</a>}</>;
  return (
    <WorkCard work={{ name: route.route, state: stateOfRoute(route), owner: route.owner, expires: 0 }} facts={facts} actions={actions}>
      <Failure certificate={certificate} />
      <ul>
        {shownContainers(route).map(({ id, name, host, state }) => (
          <li key={id}>
            <StateMark state={marks[state]} />
            <a href={writeRoute("container", {}, id)}>{name}</a>
            <small>{state} on {host}</small>
          </li>
        ))}
      </ul>
    </WorkCard>
  );
}

export function RoutesScreen() {
  const { answer, problem } = useAnswer<RouteList>("list-routes", {}, 2000);
  const api = answer?.api;
  return (
    <Screen title="Routes" facts={answer && count(answer.routes.length, "route")}>
      <div class="work">
        {problem && <p class="problem" role="alert">{problem}</p>}
        {answer?.routes.length === 0 && <Empty title="No routes">Every host serves a container by name when it has a label such as <code>dockherd.http=shop.example.org</code>.</Empty>}
        {answer?.routes.map((route) => <RouteCard key={route.route} route={route} />)}
        {api && (
          <WorkCard work={{ name: api.url, state: "", owner: "", expires: 0 }} facts={["the API and this web UI", api.error ?? certificateText(api.certificate)]} actions={<Retry certificate={api.certificate} />}>
            <Failure certificate={api.certificate} />
          </WorkCard>
        )}
      </div>
    </Screen>
  );
}
