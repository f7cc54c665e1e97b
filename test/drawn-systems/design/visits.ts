/** What a customer does about one case, one action after another. The case is the id of all sagas that the visit starts. */
export interface Visit {
  /** The case's id. */
  name: string;
  /** When it begins, in milliseconds after the set-up. */
  at: number;
  isSetUp?: true;
  customer: string;
  tenant: string;
  /** The number of the customer's thing. Visits with the same thing compete for its aggregates. */
  thing: number;
  actions: Action[];
}

export interface Action {
  /** Its number in the visit, which is in its mark, and stays when shrinking leaves out others. */
  number: number;
  part: string;
  does: 'do' | 'undo' | 'cancel' | 'reply' | 'read';
  amount: number;
  discount?: number;
  afterMs?: number;
  afterBeats?: number;
  /** A write names the other customer's thing. A read, a reply or a cancellation comes from the other customer. */
  intrudes?: true;
  /** The request is sent a second time, with the same key. */
  isRepeated?: true;
  /** The start of a saga waits for its outcome. */
  waits?: true;
}

export const CUSTOMERS = ['ada', 'eve'];
export const TENANTS = ['red', 'blue'];
/** The things of a flood have numbers from this one on. */
export const FIRST_OF_FLOOD = 10;

export function otherThan(customer: string): string {
  return CUSTOMERS.find((each) => each !== customer)!;
}

/** The fields that all messages of a drawn system have. */
export interface Data {
  caseId: string;
  thingId: string;
  customerId: string;
  amount: number;
  /** Names the request that has caused the message, with its tenant and its customer. */
  mark: string;
  /** The parts that have led from the request to the message, joined by `>`. */
  path: string;
  /** A value that no route shows, unless it shows all. */
  secret?: string;
  note?: unknown;
  discount?: number;
  /** The name of `discount` after a release has renamed it. */
  rebate?: number;
  /** The item of a list that the message is about. */
  slot?: string;
  fee?: number;
}

/** Makes a value that belongs to one customer of one tenant. */
export function toMark(tenant: string | undefined, customer: string, rest: string): string {
  return `${tenant ?? 'all'}~${customer}~${rest}`;
}

/** Finds all values of customers in a text. */
export function marksIn(text: string): { mark: string; tenant: string | undefined; customer: string }[] {
  return [...text.matchAll(/([a-z]+)~([a-z]+)~[\w.-]+/g)].map(([mark, tenant, customer]) => ({
    mark,
    tenant: tenant === 'all' ? undefined : tenant,
    customer: customer!,
  }));
}

/** The text with which each secret begins. */
export const SECRET = 'staff-only';
