// The labels by which all parts know what `dockherd up` has created. Pure.
#pragma once

namespace dockherd {

/// On its services, containers, networks, volumes, secrets and configs: the project's full name.
inline constexpr const char* compose_project_label = "dockherd.project";
/// Swarm mode's label for the same, by which `docker stack ls` lists a project.
inline constexpr const char* stack_label = "com.docker.stack.namespace";
/// On a service: its name in the Compose file.
inline constexpr const char* compose_service_label = "com.docker.compose.service";
/// On the containers of Docker Compose: "True" for those of `run`, else "False".
inline constexpr const char* compose_one_off_label = "com.docker.compose.oneoff";
/// On a service: the names of the Compose files, without their folders.
inline constexpr const char* compose_files_label = "com.docker.compose.project.config_files";

/// A token that is limited to the project "shop" builds the images "dockherd-project-shop/NAME".
inline constexpr const char* project_images_prefix = "dockherd-project-";

}  // namespace dockherd
