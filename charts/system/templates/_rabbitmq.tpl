{{/* Where the password of each of its users is, as JSON: by the user's own service. */}}
{{- define "platform.rabbitUsers" -}}
{{- $secrets := dict "admin" (dict "secret" "rabbitmq-admin" "key" "password") -}}
{{- range $name, $scope := .Subcharts -}}
{{- if and $scope.Values.rabbitmq (hasKey $scope.Values "users") (not (dig "rabbitmq" "" ($scope.Values.users | default dict))) -}}
{{- $_ := set $secrets (include "service.name" $scope) (dict "secret" (include "service.secretOf" (list $scope "rabbitmq")) "key" "rabbitmq-password") -}}
{{- end -}}
{{- end -}}
{{- range (include "platform.access" . | fromJson).rabbitmq.users -}}
{{- if not (hasKey $secrets .name) }}{{ fail (printf "no password for %s on RabbitMQ: it needs `rabbitmq: true`" .name) }}{{ end -}}
{{- end -}}
{{ toJson $secrets }}
{{- end }}

{{/* Those passwords as they are, or will be: what the pods are rolled for. */}}
{{- define "platform.rabbitPasswords" -}}
{{- $passwords := dict "admin" (include "service.password" (list . "rabbitmq-admin" "password")) -}}
{{- $users := include "platform.rabbitUsers" . | fromJson -}}
{{- range $name, $scope := .Subcharts -}}
{{- if hasKey $users (include "service.name" $scope) }}{{ $_ := set $passwords $name (include "platform.passwordOf" (list $scope "rabbitmq")) }}{{ end -}}
{{- end -}}
{{ toJson $passwords }}
{{- end }}

{{/* What the server loads at each start; passwords come in by definitions.sh. */}}
{{- define "platform.definitions" -}}
{{- $rights := (include "platform.access" . | fromJson).rabbitmq -}}
{{- $vhost := .Values.global.rabbitmq.vhost -}}
{{- $users := list -}}
{{- range $rights.users -}}
{{- $users = append $users (dict "name" .name "tags" .tags "limits" dict "password_hash" (printf "@%s@" .name) "hashing_algorithm" "rabbit_password_hashing_sha256") -}}
{{- end -}}
{{- $permissions := list }}{{ range $rights.permissions }}{{ $permissions = append $permissions (set . "vhost" $vhost) }}{{ end -}}
{{- $exchanges := list }}{{ range $rights.exchanges }}{{ $exchanges = append $exchanges (set . "vhost" $vhost) }}{{ end -}}
{{- $topics := list }}{{ range $rights.topic_permissions }}{{ $topics = append $topics (set . "vhost" $vhost) }}{{ end -}}
{{ dict "vhosts" (list (dict "name" $vhost)) "users" $users "permissions" $permissions "exchanges" $exchanges "topic_permissions" $topics | toJson }}
{{- end }}

{{- define "platform.rabbitmqFiles" -}}
{{- $scope := index . 0 -}}
{{- $nodes := index . 1 -}}
enabled_plugins: |
  [rabbitmq_management,rabbitmq_prometheus].
rabbitmq.conf: |
  # TLS only.
  log.console = true
  listeners.tcp = none
  listeners.ssl.default = 5671
  ssl_options.cacertfile = /etc/tradewind/tls/ca.crt
  ssl_options.certfile = /etc/tradewind/tls/tls.crt
  ssl_options.keyfile = /etc/tradewind/tls/tls.key
  ssl_options.verify = verify_none
  ssl_options.fail_if_no_peer_cert = false
  management.ssl.port = 15671
  management.ssl.cacertfile = /etc/tradewind/tls/ca.crt
  management.ssl.certfile = /etc/tradewind/tls/tls.crt
  management.ssl.keyfile = /etc/tradewind/tls/tls.key
  load_definitions = /tmp/definitions.json
  vm_memory_high_watermark.absolute = {{ $scope.Values.rabbitmq.memoryHighWatermark }}
  disk_free_limit.absolute = 100MB
  # A node that is gone without a word is missed within this time.
  net_ticktime = 15
  {{- if gt (len $nodes) 1 }}
  cluster_partition_handling = pause_minority
  cluster_formation.peer_discovery_backend = classic_config
  {{- range $index, $node := $nodes }}
  cluster_formation.classic_config.nodes.{{ add1 $index }} = rabbit@{{ $node }}
  {{- end }}
  # A queue that was declared while nodes were missing grows to all of them.
  quorum_queue.continuous_membership_reconciliation.enabled = true
  quorum_queue.continuous_membership_reconciliation.auto_remove = false
  quorum_queue.continuous_membership_reconciliation.interval = 10000
  quorum_queue.continuous_membership_reconciliation.target_group_size = {{ len $nodes }}
  {{- end }}
rabbitmq-env.conf: |
  # The server and rabbitmqctl read this file. Erlang's nodes speak one family: IPv6 if that is the pod's.
  case "${POD_IP:-}" in *:*)
    export ERL_INETRC=/etc/tradewind/inetrc
    export RABBITMQ_CTL_ERL_ARGS="-proto_dist inet6_tcp"
    export RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS="${RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS:-} -proto_dist inet6_tcp"
  esac
inetrc: |
  {inet6, true}.
definitions.json: {{ include "platform.definitions" $scope | quote }}
definitions.sh: |
  # Prints definitions.json of a folder with hashes of the passwords that are in its passwords/: four bytes of salt, then the SHA-256 of both.
  set -eu
  definitions=$(cat "$1/definitions.json")
  for file in "$1"/passwords/*; do
    password=$(cat "$file")
    salt=$(printf 'rabbitmq:%s' "$password" | sha256sum | head -c 4)
    digest=$(printf '%s%s' "$salt" "$password" | sha256sum | head -c 64)
    hash=$(printf '%s%b' "$salt" "$(printf %s "$digest" | sed 's/../\\x&/g')" | base64 -w 0)
    definitions=${definitions/"@${file##*/}@"/"$hash"}
  done
  printf '%s\n' "$definitions"
start.sh: |
  set -eu
  (umask 77; bash /etc/tradewind/definitions.sh /etc/tradewind > /tmp/definitions.json)
  # The cookie must belong to nobody but the server itself.
  rm -f /var/lib/rabbitmq/.erlang.cookie
  (umask 277; cat /etc/tradewind/cookie > /var/lib/rabbitmq/.erlang.cookie)
  # AMQP listens on both families by itself. Management and metrics have to be told, and would fail on a kernel without IPv6.
  if [[ ${POD_IP:-} == *:* ]]; then
    printf '%s\n' 'management.ssl.ip = ::' 'prometheus.tcp.ip = ::' > /etc/rabbitmq/conf.d/20-ipv6.conf
  fi
  first={{ first $nodes }}
  # New nodes wait until they can ask the first, so that there cannot be two clusters: not until it has begun, for a first node that is new
  # looks for all the others before.
  if [ "$POD_NAME" != rabbitmq-0 ] && [ ! -d "/var/lib/rabbitmq/mnesia/$RABBITMQ_NODENAME" ]; then
    trap 'exit 0' TERM # a first process ignores what it does not ask for
    until (exec 3<>"/dev/tcp/$first/25672") 2>/dev/null; do sleep 1; done
  fi
  # What an older version wrote is used as that did, until the server is told otherwise; the next version may open no such data. The last node of an
  # upgrade tells it for all: not before can they do as it says.
  (until (exec 3<>/dev/tcp/127.0.0.1/5671) 2>/dev/null; do sleep 2; done; rabbitmqctl --quiet enable_feature_flag all) &
  exec docker-entrypoint.sh rabbitmq-server
{{- end }}
