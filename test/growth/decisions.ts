import { FRAME } from './console-requests.ts';

/** What the reads of an act grow with. An open saga has events, so whatever grows with the history may grow with those too. */
type Growth = 'nothing' | 'open sagas' | 'history';

export interface Decision {
  growsWith: Growth;
  why?: string;
  /** Set if a limit of rows or time ends the growth, usually beyond this test's sizes. Such a command needs no progress. */
  isLimited?: true;
  /** The exit code, unless it is 0. */
  code?: number;
  /** A statement that gives the command something to do. */
  prepare?: string;
}

const FLAT: Decision = { growsWith: 'nothing' };
const history = (why: string): Decision => ({ growsWith: 'history', why });
const open = (why: string): Decision => ({ growsWith: 'open sagas', why });
const limited = (decision: Decision): Decision => ({ ...decision, isLimited: true });

const COUNTS_ENDED = limited(
  history('It counts up to 5,000 ended sagas, for 2 s at most, and up to 10,000 open ones.'),
);
const SAMPLES = limited(history('It samples up to 2,000 pages of each store.'));
const SEARCHES_OPEN = open('It goes through the open sagas, of which its filter may want any.');
const COMPARES = history('It compares all rows of two generations.');

export const PROCESS = {
  start: open('It checks that it knows each step that an open saga may need, by one statement over the timers.'),
  scrape: open('Its gauges count the timers. A slow count is used again, for up to four minutes.'),
};

/** The console's pages, by address. */
export const PAGES: Record<string, Decision> = {
  [FRAME]: limited(open('It counts up to 10,000 open sagas.')),
  map: FLAT,
  sagas: COUNTS_ENDED,
  'sagas/booking/north%2Fopen-a': FLAT,
  'time.travel/guests.guest/north%2Fada': FLAT,
  'views?tenant=south': limited(history('It counts up to 10,000 rows.')),
  'views/desk.cards': limited(history('It counts the rows of a table, or estimates them from 100,000 on.')),
  traces: FLAT,
  routes: FLAT,
  '_search/north%2Fopen-a': FLAT,
  _workers: FLAT,
  _schedules: FLAT,
  queues: FLAT,
  parked: FLAT,
  'dead-letters': FLAT,
  replicas: FLAT,
  _storage: SAMPLES,
  ledger: history('Its button checks every event.'),
};

/** The commands, in the order in which they are played. FOLDER is an empty folder, and SYSTEM the lodge's file. */
export const COMMANDS: Record<string, Decision> = {
  'serve SYSTEM --migrate-only': FLAT,
  status: {
    ...limited(open('It counts up to 10,000 open sagas, and waits a second at most for the gauges.')),
    code: 1,
  },
  routes: FLAT,
  'token --role operator': FLAT,
  'log-level': FLAT,
  'call GET /guests --tenant south': FLAT,
  'import FOLDER/stays.csv /stays --tenant north --journal FOLDER/journal': FLAT,
  'sagas list': COUNTS_ENDED,
  'sagas list --state cancelled': history('Ended sagas have no index, so it reads them until it has found enough.'),
  'sagas show north/ada': FLAT,
  'sagas resume north/stuck-a': FLAT,
  'sagas resume --all --dry-run': SEARCHES_OPEN,
  'sagas skip north/stuck-b --step dismiss --reason gone': FLAT,
  'sagas answer north/stuck-c --step dismiss --reason gone guestId=stuck-c': FLAT,
  'sagas cancel north/open-a': FLAT,
  'sagas cancel --all --dry-run': SEARCHES_OPEN,
  'dead-letters list': FLAT,
  'dead-letters show desk.charge 1': FLAT,
  'dead-letters archive desk.charge 1 --reason gone': FLAT,
  'dead-letters archived': FLAT,
  'dead-letters redrive desk.charge --all': FLAT,
  'schedules list': FLAT,
  'schedules pause reminder': FLAT,
  'schedules resume reminder': FLAT,
  'schedules run reminder --id north/stuck-a': FLAT,
  'workers list': FLAT,
  'workers pause desk.charge': FLAT,
  'workers resume desk.charge': FLAT,
  'parked list': FLAT,
  'parked show desk.view.cards.v1 1': FLAT,
  'parked drop desk.view.cards.v1 1 --reason gone': FLAT,
  'parked redrive desk.view.cards.v1 --all': FLAT,
  'events tail': FLAT,
  'events tail --type refused --since 1s': FLAT,
  'events tail --type refused': history('Without --since, it reads backwards until it has found enough.'),
  'events state guest north/ada': FLAT,
  'storage show': SAMPLES,
  'storage expire': FLAT,
  'storage expire --dry-run --retention 10s': {
    ...history('It reads what has become old since the last pass.'),
    code: 3,
  },
  'ledger check': { ...history('It checks every event.'), code: 1 },
  'ledger acknowledge --all --reason known': history('It makes a check, to find the breaches.'),
  'ledger acknowledgements': FLAT,
  'ledger withdraw 1 --reason unknown': FLAT,
  'rehearse SYSTEM --against FOLDER/old.mjs --sagas 1': history('It folds every event with both versions.'),
  'personal-data export ada --tenant north': FLAT,
  'personal-data export ended-1 --tenant south': history('It searches the tenant’s rows of each view for mentions.'),
  'personal-data erase bob --tenant north --confirm bob': FLAT,
  'personal-data backup-keys FOLDER/keys': history('It copies the key of every person.'),
  'personal-data restore-keys FOLDER/keys': history('It compares the key of every person.'),
  'tenants list': FLAT,
  'tenants export north --output FOLDER/north.ndjson': FLAT,
  'tenants export south --output FOLDER/south.ndjson': history('The history is this tenant’s.'),
  'tenants suspend north': FLAT,
  'tenants resume north': FLAT,
  'tenants delete north --dry-run': {
    ...history('It searches receipts, timers and keys, which have no index by tenant.'),
    code: 1,
  },
  'projections list': limited(history('It counts up to a million rows of a generation. With --json, it counts all.')),
  'projections rebuild list': {
    ...history('It folds every event.'),
    prepare: `delete from tradewind_guests__views.rows where key = 'ada'`,
    code: 1,
  },
  'projections switch list --accept-differences': COMPARES,
  'projections rollback list --accept-differences': COMPARES,
  'projections discard list': FLAT,
  'recover --dry-run': FLAT,
  recover: FLAT,
  'recover --full': history('It compares every event with the log.'),
  'projections drop-old list': limited(
    history('It ends at once. The service then deletes the rows, so it is played last.'),
  ),
};

/** The commands that are not played, by the reason. */
export const NOT_PLAYED: Record<string, string[]> = {
  'They read no stored data.': [
    'new',
    'test',
    'simulate',
    'generate',
    'cluster up',
    'cluster forward',
    'cluster prepare',
    'cluster share',
    'cluster copy-databases',
    'deploy',
    'images',
    'contracts check',
    'contracts record',
    'programs openapi',
    'programs check',
    'asyncapi',
    'completion',
    'outline',
  ],
  'They work on the data folder of `start`, on a laptop.': ['local fill', 'local reset', 'local sql', 'local trace'],
  'Its tools run the other commands.': ['mcp'],
  'It assembles the services as the start under `serve` does, which is played.': ['start'],
  'They grow with the history, since their job is to copy it. They need a data folder or brokers.': [
    'backup',
    'restore',
    'move',
  ],
};
