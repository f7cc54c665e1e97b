import { useState } from 'preact/hooks';
import type { ActionProps } from '../extension.d.ts';
import { messageOf } from '../api.ts';
import { Failure } from './layout.tsx';

export function Action({ run, confirm: question, primary, disabled, children }: ActionProps) {
  const [busy, setBusy] = useState(false);
  const [error, setError] = useState<string>();
  const act = async () => {
    if (busy || (question !== undefined && !confirm(question))) return;
    setBusy(true);
    setError(await run().then(() => undefined, messageOf));
    setBusy(false);
  };
  return (
    <>
      <button type="button" class={primary ? 'primary' : undefined} disabled={disabled} aria-busy={busy} onClick={act}>
        {children}
      </button>
      <Failure error={error} />
    </>
  );
}
