import { useState } from 'preact/hooks';
import type { ActionProps } from '../extension.d.ts';
import { messageOf, NoAnswer } from '../api.ts';
import { Failure } from './layout.tsx';

/** A button that runs an action. It never uses the `disabled` attribute, which would take the focus from it. */
export function Action({ run, confirm: question, primary, disabled, label, children }: ActionProps) {
  const [busy, setBusy] = useState(false);
  const [error, setError] = useState<string>();
  const act = async () => {
    if (busy || disabled || (question !== undefined && !confirm(question))) return;
    setBusy(true);
    setError(undefined);
    try {
      await run();
    } catch (failure) {
      const isUncertain = failure instanceof NoAnswer && failure.method !== 'GET';
      setError(messageOf(failure) + (isUncertain ? ' The request may have taken effect all the same.' : ''));
    }
    setBusy(false);
  };
  return (
    <>
      <button
        type="button"
        class={primary ? 'primary' : undefined}
        aria-label={label}
        aria-disabled={disabled}
        aria-busy={busy}
        onClick={act}
      >
        {children}
      </button>
      <Failure error={error} />
    </>
  );
}
