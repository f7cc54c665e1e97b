import type { ComponentChildren } from 'preact';
import { useId } from 'preact/hooks';
import type { PanelProps, TabsProps, Tone } from '../extension.d.ts';
import { href, SEARCH_PATH } from '../address.ts';
import { formatCount } from '../format.ts';
import { hueOf, usePlatform } from '../platform.ts';

export function Panel({ title, aside, children }: PanelProps) {
  const id = useId();
  return (
    <section class="panel" aria-labelledby={id}>
      <div class="head">
        <h2 id={id}>{title}</h2>
        {aside && <div class="aside">{aside}</div>}
      </div>
      {children}
    </section>
  );
}

export function Tabs({ label, tabs }: TabsProps) {
  return (
    <nav class="tabs" aria-label={label}>
      {tabs.map(({ title, href: address, current, count }) => (
        <a key={address} href={address} aria-current={current ? 'true' : undefined}>
          {title} {count !== undefined && <span class="count">{formatCount(count)}</span>}
        </a>
      ))}
    </nav>
  );
}

export function Badge({ tone, children }: { tone: Tone; children: ComponentChildren }) {
  return <span class={`badge ${tone}`}>{children}</span>;
}

export function Failure({ error }: { error: string | undefined }) {
  return error === undefined ? null : (
    <p class="failure" role="alert">
      {error}
    </p>
  );
}

export function Empty({ children }: { children: ComponentChildren }) {
  return <p class="empty">{children}</p>;
}

/** The message for an address that names something that does not exist. */
export function Unknown({ what, name }: { what: string; name: string | undefined }) {
  return (
    <Empty>
      There is no {what} <strong>{name}</strong> here. <a href={href([])}>Go to the overview</a>
    </Empty>
  );
}

/** A definition list of names and values. Entries without a value are left out. */
export function Facts({ facts }: { facts: Record<string, ComponentChildren> }) {
  return (
    <dl class="facts">
      {Object.entries(facts).map(
        ([term, value]) =>
          (value || value === 0) && (
            <div key={term}>
              <dt>{term}</dt>
              <dd>{value}</dd>
            </div>
          ),
      )}
    </dl>
  );
}

export function Json({ value }: { value: unknown }) {
  return <pre tabIndex={0}>{JSON.stringify(value, null, 2)}</pre>;
}

/** Renders the name of a service in its colour, as a link to its page. */
export function ServiceLink({ name }: { name: string }) {
  return (
    <a class="service" style={hueOf(usePlatform().system, name)} href={href(['map', name])}>
      {name}
    </a>
  );
}

/** An id, shown as a link to everything that has it. */
export function IdLink({ id, text = id }: { id: string; text?: string }) {
  return (
    <a class="id" href={href([SEARCH_PATH, id])} title={id}>
      {text}
    </a>
  );
}
