/** Replaces a text in each source that matches a glob and has it. Globs are wide, so that files may move. */
export interface Edit {
  files: string;
  from: string;
  to: string;
}

interface PlantedBreak extends Edit {
  name: string;
  /** The line that the check must print, without its release. */
  reported: RegExp;
}

const CODE = '{packages,services,platform,operator}/**/*.ts';
const CHARTS = '{charts,platform/deploy/templates}/**/*.{yaml,tpl,json}';

export const plantedBreaks: PlantedBreak[] = [
  {
    name: "a chart's new value for a dependency",
    files: 'charts/platform/values.yaml',
    from: '\npayments:\n',
    to: '\npayments:\n  replicas: 0\n',
    reported: /^charts: platform payments\.replicas: default was 1, is 0/,
  },
  {
    name: 'a field of a response',
    files: 'services/customers/**/*.ts',
    from: 'reserved: money,',
    to: '',
    reported: /^openapi: GET \/customers\/\{customerId\}: removed the required property reserved /,
  },
  {
    name: 'a required field of a request',
    files: CODE,
    from: 'z.strictObject({ creditLimit: money })',
    to: 'z.strictObject({ creditLimit: money, reason: z.string() })',
    reported: /^openapi: PUT .*credit-limit: added the new required request property reason$/,
  },
  {
    name: 'a field of a message',
    files: CODE,
    from: 'reason: cancelReason, detail: z.string().max(500)',
    to: 'reason: cancelReason, detail: z.string().max(400)',
    reported: /^messages: tradewind\.order\.cancelled\.v1: .*detail.*maxLength.*400/,
  },
  {
    name: 'a queue',
    files: CODE,
    from: "'notifications.orders'",
    to: "'notifications.all'",
    reported: /^output: status lists the queue notifications\.orders: is gone$/,
  },
  {
    name: 'an exchange',
    files: CODE,
    from: "'tradewind.broadcast'",
    to: "'tradewind.everyone'",
    reported: /^asyncapi: channel tradewind\.broadcast: is gone$/,
  },
  {
    name: 'the status of an error',
    files: CODE,
    from: "'credit-limit-too-low': {\n    status: 409",
    to: "'credit-limit-too-low': {\n    status: 422",
    reported: /^errors: problem credit-limit-too-low: lost the status 409$/,
  },
  {
    name: 'a flag',
    files: CODE,
    from: "'--dropped'",
    to: "'--gone'",
    reported: /^commands: tradewind parked list --dropped: is gone$/,
  },
  {
    name: 'an exit code',
    files: CODE,
    from: 'const FAILED = 2;',
    to: 'const FAILED = 5;',
    reported: /^output: orders get \(unknown order\) exit: code was 2, is 5$/,
  },
  {
    name: 'a field of --json',
    files: CODE,
    from: '{ gateway: origin, folder',
    to: '{ origin, folder',
    reported: /^output: start stdout\.gateway: is gone$/,
  },
  {
    name: 'a variable of a service',
    files: CODE,
    from: 'PRICE_TTL_MS',
    to: 'PRICE_CACHE_MS',
    reported: /^variables: orders PRICE_TTL_MS: is gone$/,
  },
  {
    name: 'a variable of a make target',
    files: '{services,e2e}/**/*.ts',
    from: "'ROUNDS'",
    to: "'TURNS'",
    reported: /^variables: \$ROUNDS: is gone$/,
  },
  {
    name: "a metric's label",
    files: CODE,
    from: "labelNames: ['deployment', 'signal']",
    to: "labelNames: ['deployment', 'source']",
    reported: /^metrics: operator scaling_signal: lost the label signal$/,
  },
  {
    name: 'a metric',
    files: CODE,
    from: "'orders_placed_total'",
    to: "'orders_accepted_total'",
    reported: /^metrics: orders orders_placed_total: is gone$/,
  },
  {
    name: 'an alert',
    files: CHARTS,
    from: 'TradewindServiceInactive',
    to: 'TradewindServiceIdle',
    reported: /^alerts: TradewindServiceInactive: is gone$/,
  },
  {
    name: 'a make target',
    files: 'Makefile',
    from: '\nsbom:',
    to: '\nbill:',
    reported: /^make: make sbom: is gone$/,
  },
  {
    name: 'a chart value',
    files: CHARTS,
    from: 'signalsEveryMs',
    to: 'signalIntervalMs',
    reported: /^charts: operator signalsEveryMs: is gone$/,
  },
  {
    name: 'a bound in the CRD',
    files: CODE,
    from: 'minReplicas: z.int().min(0)',
    to: 'minReplicas: z.int().min(1)',
    reported: /^crd: ResilientService\.v1alpha1\.spec: .*minReplicas.*min/,
  },
  {
    name: 'an export',
    files: CODE,
    from: 'settleAll',
    to: 'awaitAll',
    reported: /^exports: tradewind\/chassis\/settle-all\.ts settleAll: is gone$/,
  },
  {
    name: 'an import path',
    files: 'scripts/pack-blocks.ts',
    from: "'./*.js':",
    to: "'./lib/*.js':",
    reported: /^exports: @tradewind\/resilience\/retry\.js: is gone$/,
  },
];

function after(files: string, text: string, addition: string): Edit {
  return { files, from: text, to: text + addition };
}

/** Additions that no released program notices. */
export const plantedAdditions: Edit[] = [
  after('services/customers/**/*.ts', 'reserved: money,', 'rating: z.number().optional(),'),
  after(CODE, 'body: z.strictObject({ creditLimit: money', ', reason: z.string().optional()'),
  after(CODE, 'reason: cancelReason, detail: z.string().max(500).optional()', ', note: z.string().optional()'),
  after(CODE, "help: 'Register the customer first.' },", "late: { status: 409, title: 'Late', help: 'Hurry.' },"),
  after(CODE, ".option('--dropped', 'list the dropped records instead')", ".option('--newest', 'newest first')"),
  after(CODE, '{ gateway: origin, folder', ', ready: true'),
  after(CODE, "describe('Timeout of each call to the payment provider'),", 'PROVIDER_CALLS: count.optional(),'),
  after(CODE, "labelNames: ['deployment', 'signal'", ", 'zone'"),
  after(CODE, "describe('Least number of replicas; 0: none while nothing waits.'),", 'note: z.string().optional(),'),
  after(CODE, 'export async function settleAll', '2(): Promise<void> {}\nexport async function settleAll'),
  after('charts/operator/values.yaml', '\nsignalsEveryMs: 100', '\nplanted: true'),
  after('Makefile', '.DEFAULT_GOAL := help', '\nplanted: ## an addition (PLANTED=1)\n'),
];
