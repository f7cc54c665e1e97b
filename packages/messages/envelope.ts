/**
 * The kinds of principal, as the CloudEvents extension Auth Context names them: a customer is an `app_user`, a person
 * with the role `operator` a `user`, and another service a `service_account`.
 */
export const authTypes = ['app_user', 'user', 'service_account', 'unauthenticated', 'system', 'unknown'] as const;

/** Who caused a message: the caller of a request, or the system itself. */
export interface Principal {
  authtype: (typeof authTypes)[number];
  /** The id of the customer, staff member or service. */
  authid?: string;
  /** The roles of the system's own that the caller had, separated by commas. Messages from before 0.5.0 lack it. */
  authroles?: string;
}

/**
 * Where a message comes from: what caused it, and which process and trace it belongs to.
 * `correlationid` is the id of the saga that it takes part in, or that of its aggregate where no saga is involved;
 * `causationid` is the id of the message or request that led to this one. The runtime adds the principal; messages of
 * releases up to 0.2.0 have none.
 */
export interface Lineage extends Partial<Principal> {
  correlationid: string;
  causationid: string;
  /** W3C trace context, as in the HTTP header of that name. */
  traceparent?: string;
  /** The tenant that the message belongs to, in a system that has tenants. */
  tenant?: string;
}

/** The content type of a whole message on a broker, by which CloudEvents libraries recognise structured mode. */
export const CONTENT_TYPE = 'application/cloudevents+json';

/** A message: a CloudEvents 1.0 envelope with the extensions that the platform relies on. */
export interface Envelope<Data = unknown> extends Lineage {
  specversion: '1.0';
  id: string;
  /** The service that wrote the message, such as `/tradewind/rooms`. */
  source: string;
  /** Versioned wire type, such as `tradewind.rooms.held.v1`. */
  type: string;
  /** The stream of an event, such as `room-12`; the target of a command. */
  subject: string;
  /** When the message was created, in RFC 3339 format with UTC and milliseconds. */
  time: string;
  datacontenttype: 'application/json';
  /** The key that decides the log partition. Messages of one key keep their order. */
  partitionkey: string;
  /** Position of an event in its stream, counted from 1; absent on commands. */
  streamversion?: number;
  /** On the first event of a request with an idempotency key: a keyed digest of that key and of the request. */
  keydigest?: string;
  data: Data;
}

/** An event that is not stored yet: the store adds `subject` and `streamversion`. */
export type NewEvent = Omit<Envelope, 'subject' | 'streamversion'>;

/** Returns a message with null for its data, for a reader that keeps many and needs only their attributes. */
export function withoutData(envelope: Envelope): Envelope {
  return { ...envelope, data: null };
}
