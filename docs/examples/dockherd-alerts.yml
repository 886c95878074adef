# Alert rules for Prometheus; what the metrics mean is in ../observability.md. Times and bounds are to
# be fitted to the herd.
groups:
  - name: dockherd
    rules:
      - alert: DockherdAgentDown
        expr: up{job="dockherd"} == 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "The agent {{ $labels.instance }} does not answer"
          description: "Its containers run on, but nobody reaches them through the herd."
      - alert: DockherdDockerDown
        expr: dockherd_docker_up == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "The Docker daemon beside {{ $labels.instance }} does not answer"
      - alert: DockherdHostsLost
        expr: max(dockherd_lost_hosts) > 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} hosts of the herd were lost and are not back"
          description: "Forgotten after an hour: that this is resolved then does not mean that they are back."
      - alert: DockherdAgentsDisagree
        # With several herds in one Prometheus give the targets of each a label "herd".
        expr: >-
          max by (herd) (sum by (herd, instance) (dockherd_nodes))
          != min by (herd) (sum by (herd, instance) (dockherd_nodes))
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "Agents see herds of different sizes: the network between them is split"
      - alert: DockherdNameCollisions
        expr: max(dockherd_name_collisions) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} names belong to containers of several hosts"
          description: "list-nodes says which; rename or remove one of each."
      - alert: DockherdCreatesFail
        expr: >-
          sum(increase(dockherd_creates_total{result="failed"}[15m]))
          > 0.1 * sum(increase(dockherd_creates_total[15m]))
        labels: {severity: warning}
        annotations:
          summary: "More than a tenth of the containers asked for were not created"
      - alert: DockherdCreatesUnknown
        expr: sum(increase(dockherd_creates_total{result="unknown"}[15m])) > 0
        labels: {severity: warning}
        annotations:
          summary: "It is not known whether some containers were created"
      - alert: DockherdErrors
        expr: sum by (instance) (increase(dockherd_http_requests_total{status="5xx"}[10m])) > 20
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} answers many requests with errors of its own or of Docker"
      - alert: DockherdMemoryPromised
        expr: dockherd_promised_memory_bytes > 0.95 * dockherd_host_memory_bytes
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Nearly all memory of the host of {{ $labels.instance }} is reserved for containers"
      - alert: DockherdContainerStartedEmpty
        expr: dockherd_data_warnings > 0
        labels: {severity: critical}
        annotations:
          summary: "A container was rescheduled without its data: see dockherd warnings, and {{ $labels.instance }}"
      - alert: DockherdStatisticsMissing
        expr: dockherd_container_statistics_missing > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Docker does not tell {{ $labels.instance }} the figures of {{ $value }} containers in time"
      - alert: DockherdFewDescriptors
        expr: process_open_fds{job="dockherd"} > 0.8 * process_max_fds{job="dockherd"}
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has few descriptors left"
      - alert: DockherdCertificateFails
        expr: max without (instance) (dockherd_certificate_failing{job="dockherd"}) == 1
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "The certificate of {{ $labels.name }} cannot be ordered"
      - alert: DockherdCertificateEnds
        expr: min without (instance) (dockherd_certificate_expiry_seconds{job="dockherd"}) - time() < 7 * 86400
        labels: {severity: critical}
        annotations:
          summary: "The certificate of {{ $labels.name }} ends within a week"
      - alert: DockherdStandbyMissing
        expr: dockherd_standbys_missing{job="dockherd"} > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The volume {{ $labels.volume }} lacks a current standby"
      - alert: DockherdBackupOverdue
        expr: dockherd_backup_overdue{job="dockherd"} == 1
        labels: {severity: warning}
        annotations:
          summary: "The backup of the volume {{ $labels.volume }} is overdue"
      - alert: DockherdRouteHasNoContainer
        expr: max without (instance) (dockherd_route_ready_containers{job="dockherd"}) == 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.route }} has no healthy container"
      - alert: ContainerNearMemoryLimit
        expr: >-
          container_memory_working_set_bytes{job="dockherd"}
          > 0.9 * (container_spec_memory_limit_bytes{job="dockherd"} > 0)
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The container {{ $labels.name }} has taken nine tenths of the memory that it may have"
      - alert: ContainerRestartsOften
        expr: changes(container_start_time_seconds{job="dockherd"}[15m]) > 3
        labels: {severity: warning}
        annotations:
          summary: "The container {{ $labels.name }} was started {{ $value }} times in a quarter of an hour"
