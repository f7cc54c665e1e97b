import { Failure, Panel } from './parts/layout.tsx';
import { currentSecret } from './secret.ts';

/** The page for a browser that does not have the console's secret. */
export function Locked() {
  const open = (event: SubmitEvent) => {
    event.preventDefault();
    const { value } = (event.target as HTMLFormElement).elements[0] as HTMLInputElement;
    location.replace(`#secret=${value.trim().replace(/^.*#secret=/, '')}&${location.hash.slice(1)}`);
  };
  return (
    <main class="locked">
      <h1>Tradewind console</h1>
      <Panel title="This console needs its secret">
        <Failure
          error={currentSecret() ? 'The secret that this browser has is not that of this platform.' : undefined}
        />
        <p>
          Open the link that the start of the platform printed, or paste it here. The secret is also in the file{' '}
          <code>console-secret</code> of the data folder, which is <code>.tradewind</code> by default.
        </p>
        <form class="actions" onSubmit={open}>
          <input type="password" aria-label="Link or secret" placeholder="link or secret" autocomplete="off" required />
          <button>Open</button>
        </form>
      </Panel>
    </main>
  );
}
