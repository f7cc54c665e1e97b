import { z } from 'zod';
import { authTypes } from './envelope.ts';
import { id } from './id.ts';

/** CloudEvents allows lower-case letters and digits in the name of an attribute. */
const ATTRIBUTE_NAME = /^[a-z0-9]+$/;

/**
 * The schema of an extension attribute's value: the types of CloudEvents in JSON. Null means that the attribute is not
 * set.
 */
const extensionValue = z
  .union([z.string(), z.boolean(), z.int32(), z.null()])
  .meta({ description: 'An extension attribute. A reader ignores those that it does not know.' });

const knownAttributes = z.object({
  specversion: z.literal('1.0'),
  id: z.string().min(1).meta({ description: 'Unique; the same message delivered again keeps it.' }),
  source: z
    .string()
    .regex(/^\/tradewind\/[a-z0-9-]+$/)
    .meta({ description: 'The service that wrote it.' }),
  type: z
    .string()
    .regex(/\.v[1-9][0-9]*$/)
    .meta({ description: 'Wire type with its version.' }),
  subject: z.string().min(1).meta({ description: 'The stream of an event; the target of a command.' }),
  time: z.iso.datetime({ precision: 3 }),
  datacontenttype: z.literal('application/json'),
  partitionkey: z
    .string()
    .min(1)
    .meta({ description: 'Messages of one key keep their order. With a tenant, it is TENANT/ID.' }),
  correlationid: z.string().min(1).meta({
    description: 'The id of its saga, or of its aggregate where there is no saga. With a tenant, it is TENANT/ID.',
  }),
  causationid: z.string().min(1).meta({ description: 'Id of the message or request that led to this one.' }),
  traceparent: z.string().max(64).optional().meta({ description: 'W3C trace context.' }),
  authtype: z.enum(authTypes).optional().meta({
    description:
      'Who caused it: a customer (`app_user`), an operator (`user`), a service, a caller without a token, or the system itself. Absent means unknown.',
  }),
  authid: id.optional().meta({ description: 'The id of that customer, operator or service.' }),
  authroles: z.string().optional().meta({
    description: "The roles of the system's own that this caller had, separated by commas.",
  }),
  tenant: id.optional().meta({ description: 'The tenant that it belongs to, in a system that has tenants.' }),
  keydigest: z.string().max(64).optional().meta({
    description:
      "On the first event of a request with an idempotency key. It is opaque: only its service's store reads it.",
  }),
  streamversion: z.int().min(1).optional().meta({
    description: 'Position of an event in its stream, counted from 1; absent on commands and on derived events.',
  }),
  data: z.unknown().meta({ description: 'Fits the schema of its type.' }),
});

/**
 * The schema of every message on the wire, whatever its data. Writers must follow it; readers do not validate against
 * it.
 */
export const envelopeSchema = knownAttributes
  .catchall(extensionValue)
  .refine(
    (envelope) => Object.keys(envelope).every((name) => ATTRIBUTE_NAME.test(name)),
    'the name of an attribute has only lower-case letters and digits',
  )
  .meta({ propertyNames: { pattern: ATTRIBUTE_NAME.source } });
