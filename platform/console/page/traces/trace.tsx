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
    <Panel title="Trace" aside={rows.length > 0 && `${countOf(rows.length, 'span')}, ${formatDuration(duration)}`}>
      <Failure error={error} />
      {value && rows.length === 0 && (
        <Empty>
          No trace was recorded, or it was dropped to make room. Where tracing is on, what you send from the console is
          always traced, and only a sample of the rest.
        </Empty>
      )}
      {rows.length > 0 && (
        <>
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

function Row({ row: { span, depth, left, width } }: { row: WaterfallRow }) {
  const { system } = usePlatform();
  const { service, name, error, attributes } = span;
  const message = attributes['cloudevents.event_type'];
  return (
    <li style={`--depth: ${Math.min(depth, MAX_DEPTH)}; ${hueOf(system, service)}`}>
      <span>
        <span class="quiet">{service}</span> {name.replace('tradewind.', '')}
        {typeof message === 'string' && <strong> {nameOfMessage(message, system)}</strong>}
        {error !== undefined && <span class="bad"> failed: {error}</span>}
      </span>
      <span class="track">
        <span style={`left: min(${left}%, 100% - 3px); width: ${width}%`} />
      </span>
      <span class="ms">{formatDuration(span.duration)}</span>
    </li>
  );
}
