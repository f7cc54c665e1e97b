import { useLayoutEffect, useRef } from 'preact/hooks';
import type { FilterProps, LookupProps } from '../extension.d.ts';

/** An input field that opens the page of the id that is typed in. */
export function Lookup({ label, at }: LookupProps) {
  const go = (event: SubmitEvent) => {
    event.preventDefault();
    const id = String(new FormData(event.currentTarget as HTMLFormElement).get('wanted')).trim();
    if (id !== '') location.hash = at(id);
  };
  return (
    <form class="inline" onSubmit={go}>
      <input name="wanted" type="search" aria-label={label} placeholder={label} required />
      <button>Find</button>
    </form>
  );
}

/**
 * Filter fields whose values are stored in the URL. The inputs are not recreated when the URL changes, and so keep the
 * focus.
 */
export function Filter({ values, at, onType, labels = {} }: FilterProps & { labels?: Record<string, string> }) {
  const form = useRef<HTMLFormElement>(null);
  const inputs = () => [...(form.current?.querySelectorAll('input') ?? [])];
  const names = Object.keys(values);
  const typed = () => Object.fromEntries(names.map((name, place) => [name, inputs()[place]?.value ?? '']));
  useLayoutEffect(() => {
    for (const [place, input] of inputs().entries()) input.value = Object.values(values)[place] ?? '';
    onType?.(typed());
  }, [JSON.stringify(values)]);
  const go = (event: SubmitEvent) => {
    event.preventDefault();
    location.hash = at(typed());
  };
  return (
    <form ref={form} class="inline" onSubmit={go} onInput={() => onType?.(typed())}>
      {names.map((name) => (
        <input key={name} aria-label={labels[name] ?? name} placeholder={labels[name] ?? name} />
      ))}
      <button>Filter</button>
    </form>
  );
}
