import type { BenchmarkResult } from '../result.ts';
import { figure, tableRow } from './figures.ts';
import { anchorOf, provenance, tables } from './section.ts';

/** The claims in the order of the page, each with its experiments in bench/topologies. */
const CLAIMS: [claim: string, experiments: string[]][] = [
  ['Services cost more', ['cost']],
  ['One error ends a monolith', ['errors']],
];

const INTRODUCTION = `# Monolith or services

Tradewind runs the same code as one process and as services, so it can test what is often claimed about the two. The *monolith*
is the shop in one process, with one PostgreSQL that also serves as log and work queue. The *services* are a process for each of
six services and the gateway, with PostgreSQL, Kafka and RabbitMQ. Each experiment says where it differs from that.

\`make bench ONLY=topologies\` plays the experiments and writes this page. It needs Docker
([bench/topologies](/bench/topologies/README.md)). A figure is the median of its turns. The brackets, and the lines in the bars, reach from
the least turn to the greatest. A ratio's brackets pair the worst turn of one side with the best of the other.
A ratio above 1 favours the services ([how to read the tables](/docs/evidence/benchmarks.md#how-to-read-the-tables)).`;

const BY_DESIGN = `Other advantages follow from its design:

- It needs no Kafka and no RabbitMQ, nor their certificates, users and upgrades.
- It has one log file and one process to debug, and one version runs at a time.

This monolith still works with sagas, an outbox and a read model, because it runs the services' code. One that was written around
a single database transaction could do without them, and was not measured.`;

const CHOICE = `## When to choose which

Begin with the monolith, and change when one of the lower rows applies. The declaration and the code stay the same. One command
[moves the data](/docs/operate/move.md) of \`serve\` to services.

| if | choose | since |
|---|---|---|
| one team releases everything together, and one database carries the load | the monolith, as one or more processes of \`serve\` | there is less to run and to pay for |
| you develop, test or show a system | the monolith | it needs no Docker and no cluster |
| clients must go on reading and ordering while one part fails | services | an error ends only the process that it is in |
| the load outgrows one database, or one part needs far more than the others | services | each part gets its own number of pods, though at more CPU for an order ([capacity.md](/docs/evidence/capacity.md)) |
| teams release at their own times | services | a release replaces only the pods of its service |
| a part must not be able to touch another's data | services | each has its own users on the servers |

Neither choice removes eventual consistency: both have the same read model.`;

export const isAboutTopologies = ({ name }: Pick<BenchmarkResult, 'name'>): boolean => name.startsWith('topologies/');

/**
 * Generates bench/reports/monolith-or-services.md. A claim without a result is left out.
 * @throws Error if a result belongs to no claim.
 */
export function topologiesPage(all: BenchmarkResult[]): string[] {
  const results = all.filter(isAboutTopologies);
  const claims = CLAIMS.map(([claim, experiments]) => ({
    claim,
    own: experiments.flatMap((each) => results.filter(({ name }) => name === `topologies/${each}`)),
  })).filter(({ own }) => own.length > 0);
  const stray = results.find((result) => !claims.some(({ own }) => own.includes(result)));
  if (stray) throw new Error(`${stray.name} belongs to no claim of bench/pages/topologies.ts.`);
  const summary = claims.map(({ claim, own }) =>
    tableRow([`[${claim}](#${anchorOf({ title: claim })})`, own.map((each) => each.finding).join(' ')]),
  );
  return [
    INTRODUCTION,
    ...(summary.length ? ['', '| claim | measured |', '|---|---|', ...summary] : []),
    ...claims.flatMap(({ claim, own }) => ['', `## ${claim}`, ...own.flatMap(experiment)]),
    '',
    '## Where the monolith wins',
    '',
    ...wins(claims.flatMap(({ own }) => own)),
    BY_DESIGN,
    '',
    CHOICE,
  ];
}

function experiment(result: BenchmarkResult): string[] {
  const { title, pictures = [], method, limits } = result;
  return [
    '',
    `### ${title}`,
    ...pictures.flatMap(({ name, alt }) => ['', `![${alt}](/docs/images/${name}.svg)`]),
    ...tables(result, ['services', 'beside']),
    '',
    provenance(result),
    '',
    method,
    '',
    `**What limits it.** ${limits}`,
  ];
}

/** Sums up, for each experiment, the figures in which the monolith is better over the whole interval of the ratio. */
function wins(results: BenchmarkResult[]): string[] {
  const lines = results.flatMap((result) => {
    const compared = result.rows.flatMap(({ what, peer, ratio }) =>
      peer?.name === 'monolith' && ratio ? { what, ratio } : [],
    );
    const won = compared.filter(({ ratio }) => ratio.max < 1).sort((a, b) => a.ratio.median - b.ratio.median);
    const [most] = won;
    if (!most) return [];
    const link = `[${result.title}](#${anchorOf(result)})`;
    return tableRow([link, `${won.length} of ${compared.length}`, most.what, figure(1 / most.ratio.median)]);
  });
  const head = '| experiment | figures in which it was better in every turn | its largest lead | by a factor of |';
  return lines.length ? [head, '|---|--:|---|--:|', ...lines, ''] : [];
}
