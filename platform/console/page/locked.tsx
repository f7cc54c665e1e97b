import { lastRefusal } from './api.ts';
import { Failure, Panel } from './parts/layout.tsx';
import { currentSecret, toFragment } from './secret.ts';

/** The page for a browser that has neither the console's secret nor an operator's token. */
export function Locked() {
  const open = (event: SubmitEvent) => {
    event.preventDefault();
    const { value } = (event.target as HTMLFormElement).elements[0] as HTMLInputElement;
    location.replace(toFragment(value));
  };
  const refusal = lastRefusal();
  const wantsToken = refusal?.code === 'console-token-missing';
  const wrong = wantsToken ? refusal.detail : 'The secret that this browser has is not that of this platform.';
  const wanted = wantsToken ? 'Token' : 'Link or secret';
  return (
    <main class="locked">
      <h1>Tradewind console</h1>
      <Panel title={wantsToken ? "This console needs an operator's token" : 'This console needs its secret'}>
        <Failure error={currentSecret() ? wrong : undefined} />
        {wantsToken ? (
          <p>
            Paste a token of your identity provider with the operator's role, or one from{' '}
            <code>tradewind token --role operator</code>.
          </p>
        ) : (
          <p>
            Open the link that the start of the platform printed, or paste it here. The secret is also in the file{' '}
            <code>console-secret</code> of the data folder, which is <code>.tradewind</code> by default.
          </p>
        )}
        <form class="actions" onSubmit={open}>
          <input type="password" aria-label={wanted} placeholder={wanted.toLowerCase()} autocomplete="off" required />
          <button>Open</button>
        </form>
      </Panel>
    </main>
  );
}
