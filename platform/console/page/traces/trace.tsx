import type { FinishedSpan } from '@tradewind/host/tracing/finished-span.ts';
import { describePrincipal } from '@tradewind/messages/principal.ts';
import { placeOf } from '../../traces/attributes.ts';
import type { TraceView } from '../../traces/store.ts';
import { ask } from '../api.ts';
import type { Polled } from '../extension.d.ts';
import { countOf, formatDuration } from '../format.ts';
import { nameOfMessage } from '../message-name.ts';
import { Empty, Failure, Panel } from '../parts/layout.tsx';
import { hueOf, usePlatform } from '../platform.ts';
import { usePolled } from '../poll.ts';
import { layOut, type WaterfallRow } from './waterfall.ts';

/** Spans that are nested deeper than this are not indented further. */
const MAX_DEPTH = 14;
const MAX_ERRORS = 5;

/**
 * Loads a trace.
 * @param id a correlation id or a trace id.
 */
export function useTrace(id: string): Polled<TraceView> {
  return usePolled(() => ask<TraceView>(`traces/${encodeURIComponent(id)}`), 1_000, id);
}

export function Trace({ id }: { id: string }) {
  return <TracePanel trace={useTrace(id)} />;
}

/** Shows a trace as a waterfall, with the time that each service took. */
export function TracePanel({ trace: { value, error } }: { trace: Polled<TraceView> }) {
  const { system } = usePlatform();
  const { rows, services, duration } = layOut(value?.spans ?? []);
  return (
    <Panel
      title="Trace"
      aside={rows.length > 0 && `${countOf(value?.spans.length ?? 0, 'span')}, ${formatDuration(duration)}`}
    >
      <Failure error={error} />
      {value && rows.length === 0 && (
        <Empty>
          No trace was recorded, or it was dropped to make room. Failures are kept. Where tracing is on, so is what you
          send from the console, and a sample of the rest.
        </Empty>
      )}
      {rows.length > 0 && (
        <>
          <Errors spans={rows.map(({ span }) => span)} />
          <ul class="legend" aria-label="Services">
            {services.map((service) => (
              <li key={service} class="service" style={hueOf(system, service)}>
                {service}
              </li>
            ))}
          </ul>
          <ol class="trace" aria-label="Spans" tabIndex={0}>
            {rows.map((row) => (
              <Row key={row.span.spanId} row={row} />
            ))}
          </ol>
        </>
      )}
    </Panel>
  );
}

/** Shows each exception of a trace once, with the user's file and line. */
function Errors({ spans }: { spans: FinishedSpan[] }) {
  const thrown = spans.filter(({ error }) => error !== undefined && !/^\d{3}$/.test(error));
  const kinds = [...Map.groupBy(thrown, ({ service, error }) => `${service} ${error}`).values()];
  const shown = kinds.slice(0, MAX_ERRORS).flatMap((same) => same.find(placeOf) ?? same.slice(0, 1));
  return (
    <>
      {shown.map((span) => (
        <Thrown key={span.spanId} span={span} />
      ))}
    </>
  );
}

function Thrown({ span }: { span: FinishedSpan }) {
  const {
    service,
    error,
    attributes: { 'error.type': type = error },
  } = span;
  const place = placeOf(span);
  return (
    <p class="failure thrown">
      <strong>{type === error ? error : `${type}: ${error}`}</strong>
      <br />
      in {service}
      {place && (
        <>
          , at <code>{place}</code>
        </>
      )}
    </p>
  );
}

function Row({ row: { span, depth, left, width, times } }: { row: WaterfallRow }) {
  const { system } = usePlatform();
  const { service, name, error, attributes, logLevel, caller } = span;
  const status = Number(attributes['http.response.status_code']);
  const message = attributes['cloudevents.event_type'];
  return (
    <li style={`--depth: ${Math.min(depth, MAX_DEPTH)}; ${hueOf(system, service)}`}>
      <span>
        <span class="quiet">{service}</span>{' '}
        {logLevel ? (
          <em>
            logs {logLevel}: {name}
          </em>
        ) : (
          name.replace('tradewind.', '')
        )}
        {typeof message === 'string' && <strong> {nameOfMessage(message, system)}</strong>}
        {caller && <span class="quiet"> by {describePrincipal(caller)}</span>}
        {!logLevel && (error !== undefined || status >= 400) && <span class="bad"> failed: {status || error}</span>}
        {times > 1 && <strong> {times} times</strong>}
      </span>
      <span class="track">
        <span style={`left: min(${left}%, 100% - 3px); width: ${width}%`} />
      </span>
      <span class="ms">{!logLevel && formatDuration(span.duration)}</span>
    </li>
  );
}
