# A web site with two replicas. It needs only the image busybox, so it runs in the demo.
services:
  web:
    image: busybox
    command: httpd -f -vv -h /srv
    init: true
    ports: ["8092:80"]
    volumes: ["./html:/srv:ro"]
    deploy:
      replicas: 2
      update_config: { parallelism: 2 }
