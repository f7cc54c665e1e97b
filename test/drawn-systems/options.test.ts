import { readFileSync } from 'node:fs';
import path from 'node:path';
import { expect, test } from '@jest/globals';
import { drawTrial } from './play/trial.ts';
import { printSystem } from './print/print-system.ts';

const ROOT = path.resolve(import.meta.dirname, '../..');
const SEEDS = 2_500;
const STEPS = 'core/sagas/step-options.ts';

/** Where the options of each declaration are listed: a file of packages/, and its tables or interfaces. The compiler keeps these complete. */
const DECLARED = {
  system: ['core/systems/system.ts', 'OPTIONS'],
  service: ['core/services/service.ts', 'OPTIONS'],
  contract: ['messages/contract.ts', 'KINDS'],
  message: ['messages/contract.ts', 'MESSAGE'],
  question: ['messages/contract.ts', 'QUESTION'],
  personal: ['messages/personal.ts', 'OPTIONS'],
  aggregate: ['core/aggregates/aggregate.ts', 'OPTIONS'],
  post: ['core/http/route.ts', 'OPTIONS'],
  route: ['core/routes/own-route.ts', 'OPTIONS'],
  identify: ['core/identify/identify.ts', 'OPTIONS'],
  port: ['core/parts/port.ts', 'OPTIONS'],
  worker: ['core/workers/worker.ts', 'OPTIONS'],
  'worker.limits': ['core/workers/worker.ts', 'BOUNDS'],
  'worker.limits.each': ['core/workers/worker.ts', 'BOUNDS'],
  'worker.retries': ['core/workers/worker.ts', 'RETRIES'],
  answer: ['core/questions/answer.ts', 'AnswerDefinition'],
  webhook: ['core/webhooks/webhook.ts', 'OPTIONS'],
  source: ['core/sources/source.ts', 'OPTIONS'],
  saga: ['core/sagas/saga.ts', 'OPTIONS'],
  step: [STEPS, 'CommandOptions', 'StepOptions', 'PlacementOptions', 'WhenOption', 'ListOptions'],
  undo: [STEPS, 'CommandOptions'],
  waitFor: [STEPS, 'WaitForOptions', 'PlacementOptions', 'WhenOption'],
  waitForReply: [STEPS, 'ReplyOptions', 'PlacementOptions', 'WhenOption', 'ListOptions'],
  wait: [STEPS, 'PlacementOptions', 'WhenOption'],
  waitUntil: [STEPS, 'PlacementOptions', 'WhenOption'],
  repeat: [STEPS, 'RepeatOptions'],
  child: [STEPS, 'ChildOptions', 'PlacementOptions', 'WhenOption', 'ListOptions'],
  on: ['core/reactions/on.ts', 'OPTIONS'],
  schedule: ['core/schedules/schedule.ts', 'OPTIONS'],
  view: ['core/views/view.ts', 'OPTIONS'],
  totals: ['core/views/view.ts', 'TOTALS'],
  durations: ['core/views/view.ts', 'DURATION'],
  invariant: ['upkeep/ledger/invariant.ts', 'OPTIONS'],
};

/** The options that their declarations check one by one, without such a list. */
const UNLISTED = `worker.limits.each.by worker.limits.each.keep step.data step.tolerated undo.data undo.name undo.retired child.data
  branch.when branch.then branch.otherwise branch.retired cancelIf.retired startOn.from cancelOn.early confirm denyCancel.name on.send on.run
  unique.version unique.acrossTenants tenants.first versions.writeOld ask.timeout RetryAfter.holds RetryAfter.effect
  CallFailure.effect CallFailure.permanent counter.help counter.by`;

/** What is not drawn, by its reason. */
const NOT_DRAWN = {
  'a simulation runs no SQL': `tables projection query worker.transaction worker.confined worker.simulate view.replaces port.database
    port.migrate port.people`,
  'a simulation plays a stand-in in the place of another team or language': `remote upstream standIn system.upstreams system.external
    system.standIns system.partOf`,
  'it is a part by hand, or needs one': `part handler router callerOf defineRoute audit Breaches aggregate.replaces worker.replaces
    worker.queue message.exchange message.routingKey saga.subject saga.format saga.dormant`,
  'it is a schema or a function of one value, and test/explore draws values':
    'int64 textLine parseExactJson MAX_AMOUNT money formatMoney',
  'only a tool or a dashboard reads it': 'system.counts system.console system.objectives counter.by',
  'it leaves dead letters or unsealed values, which every run reports': 'CallFailure.permanent personal.setting',
  'only the example of a failure has it': 'workload system.workload',
  'it stands for two `versions` with `writeOld`': 'renamed',
  '`versions` sets it': 'message.earlier message.next',
};

const wordsOf = (text: string) => text.trim().split(/\s+/);

function readOptions([file, ...lists]: string[]): string[] {
  const source = readFileSync(path.join(ROOT, 'packages', file!), 'utf8');
  return lists.flatMap((list) => {
    const table = new RegExp(`const ${list}: KnownOptions[^]*?= \\{([^}]*)\\}`).exec(source)?.[1];
    const fields = new RegExp(`interface ${list}\\b.*\\{\\n([^]*?)\\n\\}`).exec(source)?.[1];
    const names = table?.matchAll(/(\w+): '(?:plain|guard)'/g) ?? fields!.matchAll(/^ {2}(\w+)\??[:(]/gm);
    return [...names].map(([, name]) => name!);
  });
}

function readExports(): string[] {
  const source = readFileSync(path.join(ROOT, 'platform/library/declare/index.ts'), 'utf8');
  const lists = [...source.matchAll(/^export \{([^}]*)\}/gm)].flatMap(([, names]) => names!.split(','));
  return lists.map((name) => name.trim()).filter((name) => name && !name.startsWith('type '));
}

const printed = Array.from({ length: SEEDS }, (_, index) => drawTrial(index + 1).design).flatMap((design) =>
  (design.release ? (['old', 'new'] as const) : (['old'] as const)).map((edition) =>
    printSystem(design, { edition, beatMs: 1_000, cron: '* * * * *' }),
  ),
);

test('each export and each option of a declaration is drawn, or has a reason why not', () => {
  const imported = printed.flatMap(({ source }) => /^import \{ (.*) \}/.exec(source)![1]!.split(', '));
  const drawn = new Set([...imported, ...printed.flatMap(({ used }) => [...used])]);
  const declared = Object.entries(DECLARED).flatMap(([name, place]) =>
    readOptions(place).map((option) => `${name}.${option}`),
  );
  const undrawn = [...readExports(), ...declared, ...wordsOf(UNLISTED)].filter((name) => !drawn.has(name));
  expect(undrawn.sort()).toEqual(Object.values(NOT_DRAWN).flatMap(wordsOf).sort());
});

test('most systems that have a kind of part have no given option of it', () => {
  const shareOf = (option: string, declaration: string) =>
    printed.filter(({ used }) => used.has(option)).length / printed.filter(({ used }) => used.has(declaration)).length;
  const options = [
    'worker.limits',
    'worker.deadline',
    'step.data',
    'step.timeout',
    'waitFor.early',
    'post.owner',
    'system.tenants',
  ];
  expect(options.filter((option) => shareOf(option, option.replace(/\..*/, '')) >= 0.5)).toEqual([]);
});
