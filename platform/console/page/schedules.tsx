import type { ScheduleReport, ScheduleRun } from '@tradewind/core/schedules/runtime/schemas.ts';
import { describePrincipal } from '@tradewind/messages/principal.ts';
import { scopedId, tenantOf } from '@tradewind/messages/tenant.ts';
import { useRef, useState } from 'preact/hooks';
import { href, SEARCH_PATH, toQuery } from './address.ts';
import { call, isUncertain, messageOf } from './api.ts';
import type { PageProps } from './extension.d.ts';
import { formatTime } from './format.ts';
import { Action, askReason } from './parts/action.tsx';
import { Filter } from './parts/find.tsx';
import { Badge, Empty, Failure, Panel } from './parts/layout.tsx';
import { Table } from './parts/table.tsx';
import { usePlatform } from './platform.ts';
import { usePolled } from './poll.ts';

const TONES = { running: 'good', paused: 'busy', retired: 'quiet' } as const;
const AFTER_A_PAUSE = {
  all: 'Each tick that it has missed then runs.',
  latest: 'Of the ticks that it has missed, the latest then runs.',
  skip: 'A tick that it has missed then runs only if it is at most 10 minutes late.',
};

/** Lists the schedules, and lets an operator pause, resume or run each. */
export function SchedulesPage({ query }: PageProps) {
  const { schedules } = usePlatform().system;
  const id = query.get('id') || undefined;
  const paths = schedules.map(({ service, name }) => `/schedule-states/${service}.${name}${toQuery({ id })}`);
  const { value, refresh } = usePolled(
    () => Promise.allSettled(paths.map((path) => call<ScheduleReport>('GET', path))),
    2_000,
    paths.join(),
  );
  const [begun, setBegun] = useState<{ runId: string; id: string | undefined }>();
  if (schedules.length === 0) return <Empty>This system has no schedule.</Empty>;
  const failure = value?.find((each) => each.status === 'rejected');
  const reports = value?.flatMap((each) => (each.status === 'fulfilled' ? each.value : []));
  const lookup = schedules.some(({ each }) => each) && (
    <Filter values={{ id }} at={(values) => href(['_schedules'], values)} />
  );
  return (
    <Panel title={id === undefined ? 'All schedules' : `Schedules, with those of ${id}`} aside={lookup}>
      <Failure error={failure && messageOf(failure.reason)} />
      <p role="status">
        {begun && (
          <>
            The run <RunLink {...begun} /> has begun.
          </>
        )}
      </p>
      <Table
        label="Schedules"
        columns={['schedule', 'state', 'when', 'next tick', 'last tick', 'actions']}
        rows={reports?.map((report) => {
          const { schedule, when, zone, key, lastRun } = report;
          const own = key === undefined ? undefined : id;
          return {
            key: schedule,
            cells: [
              schedule,
              <State report={report} />,
              `${when} (${zone})`,
              describeNext(report, id),
              lastRun && <RunLink runId={lastRun.runId} id={own} text={formatTime(lastRun.at)} />,
              <Actions
                key={own}
                report={report}
                id={own}
                onChange={refresh}
                onRun={({ runId }) => setBegun({ runId, id: own })}
              />,
            ],
          };
        })}
        empty="No service answers."
      />
    </Panel>
  );
}

function describeNext({ key, next }: ScheduleReport, id: string | undefined): string {
  if (next !== undefined) return formatTime(next);
  return key !== undefined && id === undefined ? `for each ${key}: enter one above` : 'none';
}

function RunLink({ runId, id = '', text = runId }: { runId: string; id: string | undefined; text?: string }) {
  return <a href={href([SEARCH_PATH, scopedId(tenantOf(id), runId)])}>{text}</a>;
}

function State({ report: { status, paused, late } }: { report: ScheduleReport }) {
  return (
    <>
      {late ? <Badge tone="bad">late</Badge> : <Badge tone={TONES[status]}>{status}</Badge>}
      {late && (
        <div class="bad">
          The tick of {formatTime(late.since)} has not run{late.error ? `: ${late.error}` : '.'}
        </div>
      )}
      {paused && (
        <div class="quiet">
          Since {formatTime(paused.since)}, by {describePrincipal(paused.by)}
          {paused.reason && `: ${paused.reason}`}
        </div>
      )}
    </>
  );
}

function Actions(props: {
  report: ScheduleReport;
  id: string | undefined;
  onChange(): void;
  onRun(run: ScheduleRun): void;
}) {
  const { report, id, onChange, onRun } = props;
  const { schedule, status, missed, key: field, next } = report;
  const base = `/schedule-states/${schedule}`;
  // The key stays while the outcome of a run is unknown, so that pressing again makes no second run.
  const key = useRef<string>(undefined);
  const run = async () => {
    const wasUncertain = key.current !== undefined;
    key.current ??= crypto.randomUUID();
    try {
      onRun(await call<ScheduleRun>('POST', `${base}/run`, { body: { id }, key: key.current }));
      key.current = undefined;
    } catch (error) {
      if (!isUncertain(error, wasUncertain)) key.current = undefined;
      throw error;
    }
  };
  const pause = async () => {
    const reason = askReason(
      `This stops the ticks of ${schedule}${field ? ` for every ${field}` : ''}, until it is resumed. Why do you pause it?`,
    );
    if (reason !== undefined) await call('POST', `${base}/pause`, { body: { reason } }).then(onChange);
  };
  if (status === 'retired') return null;
  return (
    <div class="inline">
      {status === 'paused' ? (
        <Action
          primary
          label={`resume ${schedule}`}
          confirm={`Resume ${schedule}? ${AFTER_A_PAUSE[missed]}`}
          run={() => call('POST', `${base}/resume`).then(onChange)}
        >
          Resume…
        </Action>
      ) : (
        <Action label={`pause ${schedule}`} run={pause}>
          Pause…
        </Action>
      )}
      {(field === undefined || next !== undefined) && (
        <Action
          label={`run ${schedule} now`}
          confirm={`Run ${schedule} once now${id ? ` for ${id}` : ''}? Its next tick comes as usual.`}
          run={run}
        >
          Run now…
        </Action>
      )}
    </div>
  );
}
