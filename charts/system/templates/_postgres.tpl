{{/* pg_hba.conf. Its text is part of the pod's checksum, so even a changed comment restarts PostgreSQL at the next upgrade. */}}
{{- define "platform.hba" -}}
# Over the network by TLS and password only; database by database, each role enters what was granted to it.
hostssl all all      all scram-sha-256
# In the pod itself, whoever is the server's own user: `kubectl exec postgres-0 -- psql -U postgres`.
local   all postgres     peer
{{- end }}

{{/* The PostgreSQL roles of the services that have their own, as JSON. Each maps to the Secret with its password. */}}
{{- define "platform.roles" -}}
{{- $roles := dict -}}
{{- range $name, $scope := .Subcharts -}}
{{- if and $scope.Values.databases (not $scope.Values.users.postgres) -}}
{{- $_ := set $roles (include "service.name" $scope | replace "-" "_") (include "service.secretOf" (list $scope "postgres")) -}}
{{- end -}}
{{- end -}}
{{ toJson $roles }}
{{- end }}

{{/* Roles whose `databases` name the store of personal keys, as a JSON list. */}}
{{- define "platform.keyHolders" -}}
{{- $roles := list -}}
{{- range $name, $scope := .Subcharts -}}
{{- if and $scope.Values.databases (not $scope.Values.users.postgres) (has "personal_keys" (values $scope.Values.databases)) -}}
{{- $roles = append $roles (include "service.name" $scope | replace "-" "_") -}}
{{- end -}}
{{- end -}}
{{ toJson $roles }}
{{- end }}

{{/* The name of a role or database in SQL: in quotes if PostgreSQL reserves the word. */}}
{{- define "platform.identifier" -}}
{{- $reserved := "all analyse analyze and any array as asc asymmetric authorization binary both case cast check collate collation column concurrently constraint create cross current_catalog current_date current_role current_schema current_time current_timestamp current_user default deferrable desc distinct do else end except false fetch for foreign freeze from full grant group having ilike in initially inner intersect into is isnull join lateral leading left like limit localtime localtimestamp natural not notnull null offset on only or order outer overlaps placing primary references returning right select session_user similar some symmetric system_user table tablesample then to trailing true union unique user using variadic verbose when where window with" -}}
{{ splitList " " $reserved | has . | ternary (quote .) . }}
{{- end }}

{{/* Idempotent SQL that runs at each start: it creates missing roles and databases, sets the mounted passwords, and grants access. */}}
{{- define "platform.databases" -}}
{{- $access := (include "platform.access" . | fromJson).postgres -}}
\set ON_ERROR_STOP on
set client_min_messages = warning;
{{- $passwords := include "platform.passwordFiles" (list . "postgres") | fromJsonArray }}
{{- range $role, $_ := include "platform.roles" . | fromJson }}
select 'create role {{ include "platform.identifier" $role }}' where not exists (select from pg_roles where rolname = '{{ $role }}') \gexec
{{- $file := printf "%s.password" (replace "_" "-" $role) }}
{{- if has $file $passwords }}
\set password `cat /etc/tradewind/{{ $file }}`
alter role {{ include "platform.identifier" $role }} login password :'password';
{{- end }}
{{- end }}
{{- with $access.reader }}
alter role {{ . }} set default_transaction_read_only = on;
grant pg_read_all_data to {{ . }};
{{- if $.Values.postgres.metrics }}
grant pg_monitor to {{ . }};
grant connect on database postgres to {{ . }};
{{- end }}
{{- end }}
revoke connect, temporary on database postgres, template1 from public;
{{- range $database, $owner := $access.databases }}
{{- $name := include "platform.identifier" $database }}
select 'create database {{ $name }} owner {{ include "platform.identifier" $owner }}' where not exists (select from pg_database where datname = '{{ $database }}') \gexec
revoke connect, temporary on database {{ $name }} from public;
grant connect on database {{ $name }} to {{ $access.reader }};
{{- end }}
{{- with without (include "platform.keyHolders" . | fromJsonArray) $access.reader }}
select 'create role personal_keys' where not exists (select from pg_roles where rolname = 'personal_keys') \gexec
select 'create database personal_keys owner personal_keys' where not exists (select from pg_database where datname = 'personal_keys') \gexec
revoke connect, temporary on database personal_keys from public;
grant connect on database personal_keys to {{ $access.reader }};
select format('revoke personal_keys from %s', member::regrole) from pg_auth_members where roleid = 'personal_keys'::regrole \gexec
{{- range . }}
grant personal_keys to {{ include "platform.identifier" . }};
{{- end }}
{{- end }}
{{- end }}

{{/*
The start script, which runs as PID 1. It initialises the data folder, replays the WAL and runs `platform.databases` before the server
accepts network connections. Its text is part of the pod's checksum, so even a changed comment restarts PostgreSQL at the next upgrade.
*/}}
{{- define "platform.postgresStart" -}}
set -eu
# A first process ignores what it does not ask for.
trap 'exit 0' INT TERM
trap 'pg_ctl stop --wait --mode fast --silent 2>/dev/null || true' EXIT
if [ ! -s "$PGDATA/PG_VERSION" ]; then
  # Under another name until it is whole: a first start that was cut off begins anew.
  rm -rf "$PGDATA.new"
  initdb --pgdata "$PGDATA.new" --username postgres --pwfile "$POSTGRES_PASSWORD_FILE" --data-checksums --auth-local peer --auth-host scram-sha-256 >/dev/null
  [ ! -d "$PGDATA" ] || rmdir "$PGDATA"
  mv "$PGDATA.new" "$PGDATA"
  sync
fi
# Nobody gets in by the network until everything is as it should be. Reading the log back is part of this, after a crash or of a
# backup: pg_ctl takes a server that does that for a standby, and does not wait for its end. In the background, so that this shell
# hears what it is told meanwhile.
pg_ctl start --wait --timeout 86400 --silent --options "-c listen_addresses= -c hba_file=/etc/tradewind/pg_hba.conf -c hot_standby=off -c max_connections={{ int .Values.postgres.maxConnections }}" &
wait $!
until pg_isready --quiet; do
  pg_ctl status >/dev/null
  sleep 0.2
done
set_admin_password() {
  printf '%s\n' '\set password `cat "$POSTGRES_PASSWORD_FILE"`' "alter role postgres password :'password';" |
    psql --no-psqlrc --quiet --username postgres --dbname postgres --set ON_ERROR_STOP=1
}
{{ include "platform.followFile" . }}
follow "$POSTGRES_PASSWORD_FILE" set_admin_password
follow /etc/tradewind/tls/tls.crt pg_ctl reload --silent
set_admin_password
psql --no-psqlrc --quiet --username postgres --dbname postgres --file /etc/tradewind/databases.sql
pg_ctl stop --wait --mode fast --silent
exec postgres "$@"
{{- end }}

{{/* Warns if the services' pods on the release's shared PostgreSQL can open more connections than it takes, at a dozen each. */}}
{{- define "platform.connectionsWarning" -}}
{{- $pods := 0 -}}
{{- range $scope := .Subcharts -}}
{{- with dig "databases" "DATABASE_URL" "" $scope.Values.AsMap -}}
{{- $cluster := include "service.clusterOf" (list $.Values.global.postgres .) -}}
{{- if or (eq $cluster "database") (include "platform.runsPods" (list $ "postgres")) -}}
{{- $pods = add $pods ($scope.Values.autoscaling.enabled | ternary $scope.Values.autoscaling.maxReplicas $scope.Values.replicas) -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- if gt (mul $pods 12) (int .Values.postgres.maxConnections) -}}
WARNING: under load, the {{ $pods }} pods of the services may open {{ mul $pods 12 }} connections, but postgres.maxConnections is {{ int .Values.postgres.maxConnections }}. Raise it,
or give busy services a PostgreSQL of their own (docs/operate/postgresql.md).
{{- end -}}
{{- end }}
