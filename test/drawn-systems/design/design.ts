/**
 * A drawn system as data. An absent field is a default, so shrinking may delete any optional field. A part refers to others by name.
 * Its messages are named by a verb and that name: the commands `DoX` and `UndoX`, and the events `DidX`, `DeniedX` and `UndidX`.
 */
export interface Design {
  parts: Part[];
  /** With `hasFirst`, the first tenant is the one that would own the data from before there were tenants. */
  tenants?: { hasFirst?: true };
  /** Customers say who they are in a header or a cookie, which `identify` reads. */
  identifies?: 'header' | 'cookie';
  /** Each message has a personal field, and the reason of a denial is personal too. */
  personal?: true;
  retention?: true;
  /** Each message has an optional number, which states and rows subtract. */
  discount?: { change?: 'renamed' };
  /** Options that must change no result, such as `post.summary`. Each declaration of that kind has them. */
  extras?: string[];
  /** An option that names a field, such as `view.key`. Its first use has a typing error, so the start must be refused. */
  misspelt?: string;
  /** The system is replaced by a second edition while it runs. Only then does the `change` of a part or a step count. */
  release?: { rollsBack?: true };
  provider?: Habits;
}

export type Edition = 'old' | 'new';
export type Part = Aggregate | Inlet | Worker | Saga | Reaction | Schedule | View;
export type IdField = 'caseId' | 'thingId' | 'customerId';

interface Placed {
  name: string;
  service: string;
}

/** Who may call the routes of a part. Without it, only operators may. */
export interface Access {
  who: 'owner' | 'rule' | 'shared' | 'staff' | 'everybody';
  /** The routes list the fields that they take, and fix the secret. */
  listsTaken?: true;
  /** The routes list the fields that they show, and the secret is not among them. */
  listsShown?: true;
}

/** A part says no to each command with this amount, so a model can tell its answer from the command alone. */
export interface Denial {
  amount: number;
  by: 'event' | 'refusal' | 'silence';
}

/** A fold adds up weighed amounts. The factor is in its handler, unless it is in a constant or a helper. */
export interface Weighing {
  weighs?: 'constant' | 'helper';
}

export interface Aggregate extends Placed, Weighing {
  kind: 'aggregate';
  id: IdField;
  /** Only requests command it, so sagas and schedules can take its events as signals. */
  isEntry?: true;
  denies?: Denial;
  access?: Access;
  /** Its routes are declared with `route`. */
  ownShape?: true;
  keepsSet?: true;
  /** Each decision has so many further events that snapshots are taken. */
  isChatty?: true;
  snapshots?: true;
  unique?: { isDetailed?: true; acrossTenants?: true };
  closed?: true;
  gone?: true;
  leavesSealed?: true;
  change?: 'reweighed' | 'renamed' | 'renamed-messages' | 'versioned' | 'versioned-for-rollback';
}

/** A way in for the events of an outside system. */
export interface Inlet extends Placed {
  kind: 'webhook' | 'source';
  isBatched?: true;
  /** It sends a local command to an aggregate, which has the event. */
  reports?: true;
  change?: 'renamed';
}

export interface Bounds {
  atOnce?: number;
  perSecond?: number;
}

/** How a worker, or a reaction with `run`, calls the provider. */
export interface Calling {
  deadlineMs?: number;
  limits?: Bounds & { each?: Bounds & { by: IdField | 'tenant'; isFunction?: true; keepsLatest?: true } };
  /** The amount of a command is its priority. */
  priority?: true;
  retries?: { attempts?: true; waitMs?: number; maxWaitMs?: number };
  ignoresSignal?: true;
  holds?: 'key' | 'worker';
  /** It says so when a call that has failed has had no effect. */
  knowsEffect?: true;
}

export interface Worker extends Placed, Calling {
  kind: 'worker';
  denies?: Denial;
  /** The aggregate that it asks for the number of its events. */
  asks?: string;
  /** It returns a local command for an aggregate, which has the event. */
  reports?: true;
}

export interface Saga extends Placed {
  kind: 'saga';
  steps: Step[];
  /** Without this, a route starts it, or a schedule. */
  startOn?: { part: string; skips?: number; from?: Beginning };
  cancelOn?: { part: string; early?: true };
  /** It has the events `started`, `confirmed` and `cancelled`, even if no other part needs them. */
  publishes?: true;
  /** The routes that start and cancel it are declared with `route`. */
  ownShape?: true;
  access?: Access;
  change?: 'renamed';
}

export type Beginning = 'now' | 'beginning';
export type Condition = { amountOver: number } | { answer: Verb; of: string };
export type Verb = 'Did' | 'Denied' | 'Undid' | 'Started' | 'Asked' | 'Replied';
export type Step =
  | Send
  | WaitFor
  | WaitForReply
  | Wait
  | Child
  | Branch
  | Repeat
  | CancelIf
  | { kind: 'confirm' }
  | { kind: 'denyCancel' };

interface Changing {
  change?: 'added' | 'retired' | 'other-fee';
}

export interface Placement extends Changing {
  when?: Condition;
  alongside?: true;
}

export interface List {
  by?: true;
  atOnce?: number;
}

export interface Send extends Placement {
  kind: 'send';
  to: string;
  /** What a cancellation does about it. A step after `confirm` needs nothing. */
  effect: 'undo' | 'mayStay' | 'pivot' | 'final';
  /** It has a function `data`, which adds a fee, and in a repeat raises the amount with each round. Its undo has the same. */
  hasData?: true;
  timeoutMs?: number;
  attempts?: number;
  tolerated?: true;
  each?: List;
  /** It finds its answer by the saga's id too. Nothing else then commands its target. */
  isKeyed?: true;
}

/** Long times are counted in beats, whose length depends on where a system runs. Zero beats are a short moment. */
export interface WaitFor extends Placement {
  kind: 'waitFor';
  entries: string[];
  deadline?: { beats: number; isComputed?: true; tolerated?: true };
  early?: true;
  /** Its `match` leaves out the events with this amount. */
  ignores?: number;
}

/** A saga has at most one. Its reply is the saga's event `Replied`. */
export interface WaitForReply extends Placement {
  kind: 'waitForReply';
  deadline?: WaitFor['deadline'];
  /** It asks the customer of the saga's input. Otherwise the route has the saga's access. */
  namesUser?: true;
  /** It publishes the saga's event `Asked`. */
  announces?: true;
  each?: List;
}

export interface Wait extends Placement {
  kind: 'wait';
  name: string;
  beats: number;
  computes?: 'duration' | 'date';
}

export interface Child extends Placement {
  kind: 'child';
  name: string;
  steps: Step[];
  hasData?: true;
  tolerated?: true;
  each?: List;
}

export interface Branch extends Changing {
  kind: 'branch';
  name: string;
  condition: Condition;
  steps: Step[];
  otherwise?: Step[];
}

export interface Repeat extends Changing {
  kind: 'repeat';
  name: string;
  steps: Step[];
  condition: Condition;
  atMost: number;
  tolerated?: true;
}

export interface CancelIf extends Changing {
  kind: 'cancelIf';
  name: string;
  condition: Condition;
}

/** It sends a command to the part `to`. Without one, it runs a function that calls the provider. */
export interface Reaction extends Placed, Calling {
  kind: 'reaction';
  on: string;
  sends?: { to: string; maps?: { skips?: number } };
  isNamed?: true;
  from?: Beginning;
  order?: 'stream' | 'any';
  change?: 'added';
}

/** It ticks once in a beat, or with `isDaily` once a day. */
export interface Schedule extends Placed {
  kind: 'schedule';
  to: string;
  missed: 'all' | 'latest' | 'skip';
  isDaily?: true;
  each?: { part: string; endOn?: string; atStart?: true };
  change?: 'retired';
}

export interface View extends Placed, Weighing {
  kind: 'view';
  key: IdField;
  /** The handler of a source with `needsRow` makes no row where there is none. */
  sources: { part: string; needsRow?: true }[];
  /** An undo deletes the row. The view then has one source, whose streams are its rows. */
  deletes?: true;
  keyIsFunction?: true;
  indexes?: ('by' | 'sort' | 'search' | 'totals')[];
  access?: Access;
  change?: 'reweighed' | 'reweighed-with-version' | 'linted' | 'linted-with-revision' | 'renamed' | 'added';
}

/** What goes wrong at the provider, for the first seconds after its first call. */
export interface Habits {
  /** Some calls take this long. */
  slowMs?: number;
  /** Some calls fail, before or after their effect. */
  fails?: true;
  /** For a while it turns every call away, with this `Retry-After`. */
  busy?: 'a-second' | 'zero' | 'past';
  /** Every call for most of the things of a flood fails. */
  hasDeadKeys?: true;
}
