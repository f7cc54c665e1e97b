import { describeRetention, formatBytes, type StorageReport } from '../storage.ts';
import { ask } from './api.ts';
import { formatCount, formatTime } from './format.ts';
import { Empty, Facts, Failure, Panel } from './parts/layout.tsx';
import { Table } from './parts/table.tsx';
import { usePolled } from './poll.ts';

const EVERY_MS = 60_000;

/** The page that shows what each service stores, and what retention does about it. */
export function StoragePage() {
  const { value: report, error } = usePolled(() => ask<StorageReport>('storage', 'GET', EVERY_MS), EVERY_MS);
  if (!report) return error ? <Failure error={error} /> : <Empty>Measuring the databases…</Empty>;
  const most = Math.max(...report.services.flatMap(({ kinds }) => kinds.map(({ bytes }) => bytes)));
  return (
    <>
      <p class="lead">{describeRetention(report)}</p>
      {report.blockers.map(({ since, why }) => (
        <Failure key={why} error={`Nothing from ${formatTime(since)} on can expire. ${why}`} />
      ))}
      {[report.pending ?? [], report.left ?? []].flat().map((why) => (
        <Failure key={why} error={why} />
      ))}
      {report.services.map(({ service, bytes, bytesADay, dueSagas, kinds }) => (
        <Panel key={service} title={service} aside={formatBytes(bytes)}>
          {bytesADay !== undefined && (
            <Facts
              facts={{
                'Written in the last day': formatBytes(bytesADay),
                'Sagas due to go': report.retention && formatCount(dueSagas),
              }}
            />
          )}
          <Table
            label={`What ${service} stores`}
            columns={['Kind', 'Share', { number: 'On disk' }]}
            empty="Nothing."
            rows={kinds.map((each) => ({
              key: each.kind,
              cells: [
                each.kind,
                <progress key="share" max={most} value={each.bytes} aria-label={each.kind} />,
                formatBytes(each.bytes),
              ],
            }))}
          />
        </Panel>
      ))}
    </>
  );
}
