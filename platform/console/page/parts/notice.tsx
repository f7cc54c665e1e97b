import { createContext, type ComponentChildren } from 'preact';
import { useState } from 'preact/hooks';

/** A context that takes the failure of an action whose button has gone, since what it acted on has changed. */
export const KeepFailure = createContext<(text: string) => void>(() => undefined);

/** Shows such a failure above a page, until it is dismissed or the page is left. */
export function KeptFailure({ place, children }: { place: string; children: ComponentChildren }) {
  const [kept, keep] = useState<{ text: string; place: string }>();
  if (kept && kept.place !== place) keep(undefined);
  return (
    <KeepFailure.Provider value={(text) => keep({ text, place })}>
      {kept?.place === place && (
        <p class="failure kept" role="alert">
          {kept.text} <button onClick={() => keep(undefined)}>Dismiss</button>
        </p>
      )}
      {children}
    </KeepFailure.Provider>
  );
}
