import { LOG_LEVEL, type FinishedSpan } from '@tradewind/host/tracing/finished-span.ts';
import { z } from 'zod';

/**
 * The parts of OTLP's `ExportTraceServiceRequest` that are read. In its JSON form, enums are numbers and ids are
 * hexadecimal.
 */
const attributes = z
  .array(
    z.object({
      key: z.string(),
      value: z
        .object({
          stringValue: z.string(),
          boolValue: z.boolean(),
          intValue: z.union([z.string(), z.number()]),
          doubleValue: z.number(),
        })
        .partial()
        .default({}),
    }),
  )
  .default([]);
const nanoseconds = z.union([z.string().regex(/^\d{1,20}$/), z.int().min(0)]).transform(BigInt);
const spanId = z.string().regex(/^[0-9a-f]{16}$/i);
const request = z.object({
  resourceSpans: z
    .array(
      z.object({
        resource: z.object({ attributes }).default({ attributes: [] }),
        scopeSpans: z
          .array(
            z.object({
              spans: z
                .array(
                  z.object({
                    traceId: z.string().regex(/^[0-9a-f]{32}$/i),
                    spanId,
                    parentSpanId: z.union([spanId, z.literal('')]).optional(),
                    name: z.string(),
                    kind: z.number().default(0),
                    startTimeUnixNano: nanoseconds,
                    endTimeUnixNano: nanoseconds,
                    attributes,
                    status: z.object({ code: z.number().default(0), message: z.string().default('') }).optional(),
                  }),
                )
                .default([]),
            }),
          )
          .default([]),
      }),
    )
    .default([]),
});

const KINDS: FinishedSpan['kind'][] = ['internal', 'internal', 'server', 'client', 'producer', 'consumer'];
const FAILED = 2;

/** Reads the spans in the body of a request by OTLP/HTTP; undefined if it is malformed. */
export function readOtlpSpans(body: unknown): FinishedSpan[] | undefined {
  const { data } = request.safeParse(body);
  return data?.resourceSpans.flatMap(({ resource, scopeSpans }) => {
    const service = String(toRecord(resource.attributes)['service.name'] ?? 'unknown');
    return scopeSpans.flatMap(({ spans }) => spans.map((span) => toFinishedSpan(span, service)));
  });
}

type OtlpSpan = z.infer<typeof request>['resourceSpans'][number]['scopeSpans'][number]['spans'][number];

function toFinishedSpan(span: OtlpSpan, service: string): FinishedSpan {
  const { name, kind, startTimeUnixNano: start, endTimeUnixNano: end, status } = span;
  const values = toRecord(span.attributes);
  return {
    traceId: span.traceId.toLowerCase(),
    spanId: span.spanId.toLowerCase(),
    ...(span.parentSpanId && { parentId: span.parentSpanId.toLowerCase() }),
    service,
    name,
    kind: KINDS[kind] ?? 'internal',
    startedAt: milliseconds(start),
    duration: Math.max(0, milliseconds(end - start)),
    ...(status?.code === FAILED && { error: status.message || String(values['error.type'] ?? 'error') }),
    ...(LOG_LEVEL in values && { logLevel: String(values[LOG_LEVEL]) }),
    attributes: values,
  };
}

/**
 * Converts epoch nanoseconds to milliseconds with microsecond precision, since a double cannot hold all their digits.
 */
function milliseconds(nanoseconds: bigint): number {
  return Number(nanoseconds / 1_000n) / 1_000;
}

/** Converts OTLP attributes to a plain record. Lists and maps are left out. */
function toRecord(given: z.infer<typeof attributes>): FinishedSpan['attributes'] {
  return Object.fromEntries(
    given.flatMap(({ key, value: { stringValue, boolValue, intValue, doubleValue } }) => {
      const value = stringValue ?? boolValue ?? doubleValue ?? (intValue === undefined ? undefined : Number(intValue));
      return value === undefined ? [] : [[key, value]];
    }),
  );
}
