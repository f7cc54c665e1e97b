import { useState } from 'preact/hooks';
import type { PlatformStatus, SystemView } from '../status.ts';
import { Brokers } from './brokers.tsx';
import { formatCount } from './format.ts';
import { Ledger } from './ledger.tsx';
import { LinkedTrace } from './linked-trace.tsx';
import { Replicas } from './replicas.tsx';
import { Trace } from './trace.tsx';

/** What can be shown of any system. */
export function GeneralPanels({ system, status }: { system: SystemView; status?: PlatformStatus }) {
  return (
    <main>
      <Replicas />
      <div class="stack">
        <Overview system={system} counts={status?.counts ?? {}} />
        <Ledger />
      </div>
      <div class="stack">
        <LinkedTrace />
        <TraceSearch />
      </div>
      <Brokers status={status} />
    </main>
  );
}

function Overview({ system: { name, routes }, counts }: { system: SystemView; counts: PlatformStatus['counts'] }) {
  return (
    <section aria-labelledby="system-title">
      <h2 id="system-title">{name}</h2>
      {Object.entries(counts).map(([what, states]) => (
        <p key={what}>
          {what}:{' '}
          {Object.entries(states ?? {})
            .map(([state, n]) => `${formatCount(n)} ${state}`)
            .join(', ') || 'none'}
        </p>
      ))}
      <div class="scroll" tabIndex={0} role="region" aria-label="Public routes">
        <table>
          <caption>
            Public routes; try them under <a href="/docs">API</a>
          </caption>
          <thead>
            <tr>
              <th scope="col">route</th>
              <th scope="col">service</th>
            </tr>
          </thead>
          <tbody>
            {routes.map(({ method, path, service }) => (
              <tr key={`${method} ${path}`}>
                <th scope="row">
                  {method} {path}
                </th>
                <td>{service}</td>
              </tr>
            ))}
          </tbody>
        </table>
      </div>
    </section>
  );
}

function TraceSearch() {
  const [id, setId] = useState('');
  return (
    <section aria-labelledby="trace-search-title">
      <h2 id="trace-search-title">Traces</h2>
      <label>
        Id of a saga or a trace, or the correlation id of its messages{' '}
        <input type="search" onInput={(event) => setId(event.currentTarget.value.trim())} />
      </label>
      {id !== '' && <Trace key={id} id={id} />}
    </section>
  );
}
