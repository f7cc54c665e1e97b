{{/*
The definitions that RabbitMQ loads at each start, for the users whose passwords it has. definitions.sh replaces the placeholders with
password hashes.
*/}}
{{- define "platform.definitions" -}}
{{- $rights := (include "platform.access" . | fromJson).rabbitmq -}}
{{- $vhost := .Values.global.rabbitmq.vhost -}}
{{- $users := list -}}
{{- $passwords := append (include "platform.passwordFiles" (list . "rabbitmq") | fromJsonArray) "admin.password" -}}
{{- range $kind := list "users" "permissions" "topic_permissions" -}}
{{- $known := list -}}
{{- range get $rights $kind }}{{ if has (printf "%s.password" (.user | default .name)) $passwords }}{{ $known = append $known . }}{{ end }}{{ end -}}
{{- $_ := set $rights $kind $known -}}
{{- end -}}
{{- range $rights.users -}}
{{- $users = append $users (dict "name" .name "tags" .tags "limits" dict "password_hash" (printf "@%s@" .name) "hashing_algorithm" "rabbit_password_hashing_sha256") -}}
{{- end -}}
{{- $definitions := omit $rights "users" -}}
{{- range $definitions }}{{ range . }}{{ $_ := set . "vhost" $vhost }}{{ end }}{{ end -}}
{{ set (set $definitions "users" $users) "vhosts" (list (dict "name" $vhost)) | toJson }}
{{- end }}

{{/* RabbitMQ's configuration files. Their text is part of the pods' checksum, so even a changed comment restarts RabbitMQ. */}}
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
  # A node that disappears without closing its connections is detected within this many seconds.
  net_ticktime = 15
  {{- if gt (len $nodes) 1 }}
  cluster_partition_handling = pause_minority
  cluster_formation.peer_discovery_backend = classic_config
  # A queue that was declared while nodes were missing grows to all of them.
  quorum_queue.continuous_membership_reconciliation.enabled = true
  quorum_queue.continuous_membership_reconciliation.auto_remove = false
  quorum_queue.continuous_membership_reconciliation.interval = 10000
  quorum_queue.continuous_membership_reconciliation.target_group_size = {{ len $nodes }}
  {{- end }}
rabbitmq-env.conf: |
  # The server and rabbitmqctl read this file. Erlang nodes use one address family: IPv6 if the pod's address is IPv6.
  case "${POD_IP:-}" in *:*)
    export ERL_INETRC=/etc/tradewind/inetrc
    export RABBITMQ_CTL_ERL_ARGS="-proto_dist inet6_tcp"
    export RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS="${RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS:-} -proto_dist inet6_tcp"
  esac
inetrc: |
  {inet6, true}.
definitions.sh: |
  # Prints a folder's definitions.json with the hashes of its files USER.password. A hash is four bytes of salt, then the
  # SHA-256 of salt and password.
  set -eu
  definitions=$(cat "$1/definitions.json")
  for file in "$1"/*.password; do
    password=$(cat "$file")
    salt=$(printf 'rabbitmq:%s' "$password" | sha256sum | head -c 4)
    digest=$(printf '%s%s' "$salt" "$password" | sha256sum | head -c 64)
    hash=$(printf '%s%b' "$salt" "$(printf %s "$digest" | sed 's/../\\x&/g')" | base64 -w 0)
    definitions=${definitions/"@$(basename "$file" .password)@"/"$hash"}
  done
  printf '%s\n' "$definitions"
start.sh: |
  set -eu
  set_admin_password() { rabbitmqctl --quiet change_password -- admin "$(</etc/tradewind/admin.password)"; }
  {{- include "platform.followFile" . | nindent 2 }}
  follow /etc/tradewind/admin.password set_admin_password
  follow /etc/tradewind/tls/tls.crt rabbitmqctl --quiet eval 'ssl:clear_pem_cache().'
  (umask 77; bash /etc/tradewind/definitions.sh /etc/tradewind > /tmp/definitions.json)
  # Erlang requires that only the server's user can read the cookie.
  rm -f /var/lib/rabbitmq/.erlang.cookie
  (umask 277; cat /etc/tradewind/cookie > /var/lib/rabbitmq/.erlang.cookie)
  # AMQP listens on IPv4 and IPv6 by default. Management and metrics need a setting for IPv6, which would fail on a kernel without it.
  if [[ ${POD_IP:-} == *:* ]]; then
    printf '%s\n' 'management.ssl.ip = ::' 'prometheus.tcp.ip = ::' > /etc/rabbitmq/conf.d/20-ipv6.conf
  fi
  first={{ first $nodes }}
  # Only the first node may found a cluster. It looks for all nodes, in case it has lost its volume. The others look only for the first.
  peers=($first)
  if [ "$POD_NAME" = rabbitmq-0 ]; then peers=({{ join " " $nodes }}); fi
  {{- if gt (len $nodes) 1 }}
  for at in "${!peers[@]}"; do
    echo "cluster_formation.classic_config.nodes.$((at + 1)) = rabbit@${peers[at]}"
  done > /etc/rabbitmq/conf.d/30-peers.conf
  # In a cluster that still keeps its metadata in Mnesia, a node of 4.4 deletes its copy and then fails to start.
  check_data() {
    if [ ! -e "$1/schema.DAT" ] || grep -qsw khepri_db "$1-feature_flags"; then return 0; fi
    if [[ $(rabbitmqctl version) =~ ^(3|4\.[0-2])\. ]]; then return 0; fi
    echo "This RabbitMQ cannot open the volume yet: upgrade once with rabbitmq.image=rabbitmq:4.2-management, and wait until its pods are ready" >&2
    exit 1
  }
  check_data "/var/lib/rabbitmq/mnesia/$RABBITMQ_NODENAME"
  {{- end }}
  # This file marks a new node until it is a member of the first node's cluster. The startup probe keeps clients away meanwhile.
  joining=/var/lib/rabbitmq/joining
  if [ "$POD_NAME" != rabbitmq-0 ] && [ ! -d "/var/lib/rabbitmq/mnesia/$RABBITMQ_NODENAME" ]; then
    touch $joining
    # The wait is only for the distribution port, because a new first node looks for other nodes before it completes its start.
    trap 'exit 0' TERM # A process with PID 1 ignores signals for which it has no handler.
    until (exec 3<>"/dev/tcp/$first/25672") 2>/dev/null; do sleep 1; done
  fi
  # RabbitMQ's peer discovery gives up after 30 attempts, and the node then starts as a cluster of its own. Such a node is joined here.
  join_first() {
    until rabbitmqctl --quiet cluster_status --formatter json | grep -F "\"rabbit@$first\"" > /dev/null; do
      echo "This node is not in the cluster of $first yet, and takes no clients until it has joined."
      rabbitmqctl --quiet stop_app || true
      until rabbitmqctl --quiet join_cluster "rabbit@$first" > /dev/null; do sleep 5; done
      rabbitmqctl --quiet start_app || true
    done
    rm $joining
  }
  # Data from an older version keeps its format until the new feature flags are enabled, and the next version may refuse such data.
  # Enabling succeeds only when all nodes support the flags, so the last node of an upgrade enables them for all.
  (
    until (exec 3<>/dev/tcp/127.0.0.1/5671) 2>/dev/null; do sleep 2; done
    if [ -e $joining ]; then join_first; fi
    rabbitmqctl --quiet enable_feature_flag all
  ) &
  exec docker-entrypoint.sh rabbitmq-server
{{- end }}

{{/* Refuses a change of image that skips RabbitMQ 4.2. A tag without a minor version, such as `4-management`, is not checked. */}}
{{- define "platform.checkRabbitmqUpgrade" -}}
{{- $from := first . | base | regexFind `:\d+\.\d+` | trimPrefix ":" -}}
{{- $to := last . | base | regexFind `:\d+\.\d+` | trimPrefix ":" -}}
{{- if and $from $to (semverCompare "<4.2" $from) (semverCompare ">=4.3" $to) -}}
{{- fail (printf "RabbitMQ reaches %s from %s only through 4.2: upgrade once with rabbitmq.image=rabbitmq:4.2-management, and wait until its pods are ready" $to $from) -}}
{{- end -}}
{{- end }}

{{/* Waits until every queue keeps its quorum without this node, and then moves the clients to other nodes. */}}
{{- define "platform.rabbitmqPreStop" -}}
resolves() { getent ahosts "$1.svc.{{ .Values.global.clusterDomain }}." > /dev/null; }
# An uninstallation deletes the Service of the nodes. The other nodes do not come back then.
is_uninstalled() { resolves kubernetes.default && ! resolves rabbitmq-nodes.{{ .Release.Namespace }}; }
# A lone node of three keeps running, but its queues have no quorum left to lose.
is_alone() { [ "$(rabbitmqctl --quiet eval 'length(rabbit_nodes:list_running()).')" = 1 ]; }
until rabbitmq-upgrade await_online_quorum_plus_one -t 10; do
  if [ $SECONDS -ge {{ int .Values.rabbitmq.quorumWaitSeconds }} ] || is_uninstalled; then break; fi
  # A node that has paused, or has not started, serves no queue.
  if ! rabbitmq-diagnostics --quiet check_running || is_alone; then break; fi
  sleep 2
done
rabbitmq-upgrade drain -t 20
true
{{- end }}
