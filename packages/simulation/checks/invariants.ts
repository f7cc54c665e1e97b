import type { Breach } from './breach.ts';

/** The simulation's own invariants, each as a sentence, by name. */
const INVARIANTS: Record<string, string> = {
  'the-set-up-works': 'the services start, and the set-up succeeds',
  'visits-succeed': 'no visit throws',
  'webhooks-are-taken': 'each webhook that a simulated port sends is taken in the end',
  'checks-succeed': 'no check throws',
  'no-internal-error': 'no request is answered with a status of 500, and no read fails after its write',
  'no-uncaught-error': 'no error goes unhandled',
  'workers-keep-their-limits': 'no worker has more calls at once or in a second than its limits allow',
  'overdue-calls-keep-their-place': "a call counts against its worker's limits until it has returned",
  'calls-need-their-lease': 'a process that has lost a command with its lease begins no call for it',
  'keys-keep-their-order': 'the calls of a key with atOnce: 1 follow each other in the order of their events',
  'keys-take-turns': 'no key waits while another one gets turn after turn',
  'no-dead-letters': 'each command is handled in the end',
  'only-poison-is-parked': 'each event can be handled by those who read it',
  'views-ignore-the-order-of-keys': 'a view gives the same row in each order of events that have different keys',
  'tenants-stay-apart': "no tenant gets to see or change another tenant's data",
  'personal-values-stay-sealed': 'no value of a personal field is stored in clear, where an erasure would leave it',
  'owners-stay-apart': "through a route with an owner, no customer gets to see or change another's data",
  'sagas-miss-no-event': 'a saga gets each event that comes after what started it',
  'undos-match-their-steps': "an undo that shares its step's data function has the data of that step",
  'comes-to-rest': 'once the faults are over, all work ends',
  'only-declared-limits-end-sagas': 'a step that declares no limit never gives up',
  'an-answer-in-time-wins': 'an answer that was stored in time counts, however late it is read',
  'an-outage-uses-no-attempt': "an outage of a saga's own database uses up no attempt of its steps",
  'work-goes-on': 'waiting sagas go on within a minute after an outage',
  'the-release-rolls-out': 'each replica starts with the version that it is given',
  'each-stream-stays-readable': 'the version that stays can read all that the other one has stored',
  'moved-commands-stay-safe': 'a command that goes to another part takes effect once, and can be undone',
  'ended-sagas-expire': 'an ended saga goes after the retention, with its receipts',
  'expired-is-not-lost': 'a recovery takes nothing that has expired for lost',
  'rows-expire': 'a row goes with the saga or aggregate that its view expires with',
  'open-streams-stay': 'retention touches no open saga or aggregate',
  'receipts-stay-with-their-saga': 'a receipt stays as long as its saga',
  'no-id-is-used-again': 'the id of an expired saga is refused',
  'a-late-message-has-no-effect': 'a command that comes again after its expiry has no second effect',
  'the-log-keeps-what-is-unread': 'the log is never cut past a consumer',
  'a-rebuild-gives-the-same-rows': 'a view that is rebuilt after an expiry has the rows that it had',
  'the-recovery-works': 'the recovery comes to its end',
  'no-write-behind-the-log': 'a service whose database is behind its log takes no write',
  'only-the-restored-is-held': 'while the log is whole, a recovery stops and holds no other service',
  'a-short-recovery-is-enough': 'a full recovery finds no lost event or saga after a short one',
  'published-events-come-back': 'the recovery brings back each event that the log has',
  'losses-are-named': 'the recovery names what nobody has any more',
  'handled-stays-handled': 'a message whose events came back is known as handled',
  'a-retry-acts-once': 'a request that is sent again after a restore has no second effect',
};

/** Returns the sentence that states the broken invariant. */
export function sentenceOf({ invariant, says }: Breach): string {
  return (
    says ?? (Object.hasOwn(INVARIANTS, invariant) ? String(INVARIANTS[invariant]) : invariant.replaceAll('-', ' '))
  );
}
