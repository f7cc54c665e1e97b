import { withRelativeLinks } from '../../scripts/docs-generator/links.ts';
import type { FaultResults, FaultRow } from './row.ts';

const INTRODUCTION = `# Failures, end to end

Each server, service and node fails while orders come in. This page shows how long clients noticed, and what became of
their orders. \`make e2e\` with \`E2E_KEEP=1\` writes it; [e2e](/e2e/README.md) says how to run and extend the tests.

**No acknowledged order was lost, and none was placed or charged twice.** A fault is listed only if that is true, every
order has settled, and the [ledger](/packages/upkeep/ledger/README.md) holds.

**No fault may cancel an order either.** An order that times out fails its test.
The column *timed out* counts such orders. The line above each table names its release. In tables of 0.7.0, a step gave up after 30 s.
`;

const METHOD = `## Method

1. Orders come at a steady rate, whatever happens to earlier ones. Nine clients in ten send an order again under the same
   key until it is answered; one in ten gives up at the first failure.
2. The fault happens. The load goes on until clients no longer notice the fault.
3. The load ends, and all orders settle. The clients' records are then compared with the stores, as in Jepsen's check
   of a total queue. Last, the ledger checks everything.

| column | meaning |
| --- | --- |
| fault | how long the fault itself lasted |
| back | time from the start of the fault until the failed part answered again; a server's health is checked every few seconds |
| recovered | time from the start of the fault until orders were answered at once again, and no more orders were in flight than before |
| no accept | longest time in which no order was accepted at the first try |
| no settle | longest time in which no order settled |
| slowest | longest time that a client waited for an order to be accepted, retries included |
| orders | orders that clients tried to place |
| unknown | orders whose client gave up without an answer, and how many of them exist |
| timed out | orders that were cancelled because a service did not answer their saga in time |
| duplicates | records that the log delivered more than once, without a second effect |
`;

const SECTIONS = {
  compose: `## compose

Kafka, RabbitMQ and PostgreSQL run in a container each, and each service is a process.`,
  hotel: `## The hotel on compose

\`make e2e SYSTEM=hotel\` installs [the hotel](/examples/hotel/README.md) from the tarball outside of the checkout, and runs it by
\`tradewind deploy --topology compose\`. It has only declared parts: an aggregate, a saga, two workers and a view. An order is a
booking here, and every fourth asks for the room of the one before. The installed command checks the ledger.`,
  'kind-small': `## kind, with single servers

The shop, with two pods a service on three workers. Kafka, RabbitMQ and PostgreSQL have [one pod each](/e2e/kind/single-servers.yaml), on the control plane.
Without load, this leaves about 70 % of the CPU idle, which the pods that start during a fault then take.
Clients behave as [in the next section](#kind).`,
  kind: `## kind

The shop, in a cluster with two pods a service, three brokers of Kafka, three nodes of RabbitMQ and one PostgreSQL.
[runs.md](runs.md#nodes) has drains, kills and rollouts of a smaller system, whose clients send each request once.

- Clients wait 1 s for a connection and 3 s for an answer. Half of them keep their connections.
- The kubelet restarts a hung pod after about 70 s, and Kubernetes sends requests to a dead node for about 43 s. Callers
  within the platform switch to another pod sooner. If the gateway itself fails, its clients have to retry during that time.
- While services are rolled, a node is drained, or the release is upgraded, no request may fail. In these tests, clients wait 5 s
  and 20 s, since they know the gateway's deadline.
- All four nodes share the cores of one machine, and the idle cluster takes about one of the two cores. That is why the load is low, and Prometheus is off.
- The load fills the other core. When many pods start at once, they then take minutes, and requests fail: in a drain, 3 of 335 reads and 18 requests
  for 167 orders did. So drains and rollouts are measured [with single servers](#kind-with-single-servers). Leave your own nodes spare CPU for them.`,
};

const describeSingleTries = (readsPerSecond: string) => `### Clients that do not try again

The gateway and the services [choose among the pods](/packages/balancer/docs/load-balancing.md) that they call, and avoid a pod that fails.
Beside the orders, ${readsPerSecond} reads a second go to the services in turn, and each is sent once.

| column | meaning |
| --- | --- |
| last request | time from the failure of pods behind the gateway until the last request was sent to one of them or to the name of their Service |
| reads | reads that were sent, and how many of them got an error or no answer |
| slowest read | longest time until an answer |
| orders | orders that were sent, and how many requests for them failed. An order is sent again until it is answered, so it can fail many times |
| CPU idle | the share of the machine's CPU that was idle, from the fault until the recovery. Only the faults with single servers have it |
| goal | some faults have this goal: no request fails, and the last request comes within 1 s, or 2 s for a node. A miss fails the test |

Callers use the name of a Service only while no pod that they know can take a request, as when the remaining pod stalls.
\`make install\` gives kube-proxy a CPU request. Without one it starves on a busy node, and Services lead to pods that are gone.
`;

/** Renders docs/evidence/e2e.md from the saved results. */
export function renderResultsPage(results: FaultResults[]): string {
  const byTopology = Map.groupBy(
    results,
    ({ name }) => (['kind-small', 'kind', 'hotel'] as const).find((each) => name.startsWith(each)) ?? 'compose',
  );
  const sections = [...byTopology].map(([topology, all]) => `${SECTIONS[topology]}\n\n${tables(all)}`);
  const all = results.flatMap(({ rows }) => rows);
  const parts = [INTRODUCTION, summariseTimeouts(all), METHOD, ...sections, ...singleTries(all)];
  return withRelativeLinks('docs/evidence/e2e.md', parts.join('\n'));
}

/** Says how much business the faults have cancelled, and names each fault that has. */
function summariseTimeouts(rows: FaultRow[]): string {
  const cancelling = rows.filter(({ givenUp }) => givenUp > 0);
  if (cancelling.length === 0) return `In the ${rows.length} faults below, no order timed out.\n`;
  const each = cancelling.map(
    ({ victim, how, givenUp, attempted }) => `${whole(givenUp)} of ${whole(attempted)} with ${victim} ${how}`,
  );
  return `**Orders timed out in ${cancelling.length} of the ${rows.length} faults below:** ${each.join('; ')}.\n`;
}

/** Renders the section on reads without retries, for the faults during which there were reads. */
function singleTries(rows: FaultRow[]): string[] {
  const lines = rows.flatMap((row) => {
    const { victim, how, lastRequest, reads, attempted, resends, unknown, idle } = row;
    if (!reads) return [];
    const cells = [
      victim,
      how,
      lastRequest === undefined ? '' : seconds(lastRequest),
      `${whole(reads.sent)} (${whole(sum(reads.failed))} failed)`,
      seconds(reads.slowest),
      `${whole(attempted)} (${whole(sum(resends) + unknown)} failed)`,
      idle === undefined ? '' : `${idle} %`,
      verdictOf(row),
    ];
    return `| ${cells.join(' | ')} |`;
  });
  if (lines.length === 0) return [];
  const head = '| what | how | last request | reads | slowest read | orders | CPU idle | goal |';
  const rates = [...new Set(rows.flatMap(({ readsPerSecond }) => readsPerSecond ?? []))].join(' or ');
  return [describeSingleTries(rates), head, '| --- | --- | --: | --: | --: | --: | --: | --- |', ...lines, ''];
}

function verdictOf({ goal, lastRequest = 0, reads, resends, unknown, refused }: FaultRow): string {
  if (!goal) return '';
  const failed = sum(reads?.failed ?? {}) + sum(resends) + unknown + refused;
  return failed === 0 && lastRequest <= (goal.lastRequestWithinMs ?? Infinity) ? 'met' : '**missed**';
}

function sum(counts: Readonly<Record<string, number>>): number {
  return Object.values(counts).reduce((total, each) => total + each, 0);
}

/** Renders one table for each machine and load. Its caption has the days on which its rows were measured. */
function tables(results: FaultResults[]): string {
  const dated = results.flatMap(({ rows, ...result }) => rows.map((row) => ({ ...result, ...row })));
  const groups = Map.groupBy(dated, ({ machine, load }) => `${machine} · ${load} orders/s`);
  return [...groups].map(([conditions, all]) => table(`${formatDays(all)} · ${conditions}`, all)).join('\n');
}

function formatDays(rows: { at: string }[]): string {
  const days = rows.map(({ at }) => at).sort();
  return [...new Set([days[0], days.at(-1)])].join(' to ');
}

function table(conditions: string, rows: FaultRow[]): string {
  return [
    conditions,
    '',
    '| what | how | fault | back | recovered | no accept | no settle | slowest | orders | unknown | timed out | duplicates |',
    '| --- | --- | --: | --: | --: | --: | --: | --: | --: | --: | --: | --: |',
    ...rows.map(line),
    '',
  ].join('\n');
}

function line(row: FaultRow): string {
  const { victim, how, lasted, back, recovered, placingAtOnce, settling, slowest } = row;
  const { attempted, unknown, found, givenUp, delivered } = row;
  const cells = [
    victim,
    how,
    ...[lasted, back, recovered, placingAtOnce, settling, slowest].map(seconds),
    whole(attempted),
    unknown === 0 ? '0' : `${whole(unknown)} (${whole(found)} exist)`,
    whole(givenUp),
    whole(delivered),
  ];
  return `| ${cells.join(' | ')} |`;
}

/** Formats one fault's results for a terminal. */
export function formatRow({
  victim,
  how,
  lasted,
  back,
  placingAtOnce,
  placingAgain,
  placing,
  slowest,
  settling,
  recovered,
  ...counts
}: FaultRow): string {
  return [
    `${victim} ${how}:`,
    `fault ${seconds(lasted)}, back after ${seconds(back)}, recovered after ${seconds(recovered)}, no order accepted for ${seconds(placing)} (at the first try ${seconds(placingAtOnce)}, at the second ${seconds(placingAgain)}), none settled for ${seconds(settling)}, slowest answer ${seconds(slowest)};`,
    `attempted ${whole(counts.attempted)}, acknowledged ${whole(counts.acknowledged)}, lost ${counts.lost}, unexpected ${counts.unexpected}, twice ${counts.twice},`,
    `unknown ${counts.unknown} (${counts.found} exist), timed out ${counts.givenUp}, duplicates ${counts.delivered}, resent ${describeCounts(counts.resends)}, restarts ${counts.deaths}`,
  ].join(' ');
}

/** Formats, for a terminal, what clients that never retry noticed of a fault. */
export function formatSingleTries(row: FaultRow): string {
  const { victim, how, lastRequest, reads, attempted, resends, unknown, idle } = row;
  return [
    `${victim} ${how}, for clients that do not try again:`,
    idle === undefined ? '' : `${idle} % of the CPU idle;`,
    lastRequest === undefined ? '' : `last request to it after ${lastRequest} ms;`,
    reads ? `reads ${whole(reads.sent)}, slowest ${reads.slowest} ms, failed ${describeCounts(reads.failed)};` : '',
    `orders ${whole(attempted)}, failed ${describeCounts({ ...resends, ...(unknown && { 'given up': unknown }) })}`,
  ]
    .filter(Boolean)
    .join(' ');
}

function describeCounts(counts: Readonly<Record<string, number>>): string {
  return (
    Object.entries(counts)
      .map(([cause, times]) => `${times} × ${cause}`)
      .join(', ') || '0'
  );
}

function seconds(ms: number): string {
  return `${(ms / 1_000).toFixed(1)} s`;
}

function whole(value: number): string {
  return value.toLocaleString('en-US');
}
