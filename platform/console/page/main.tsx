import { render } from 'preact';
import { messageOf, refusals } from './api.ts';
import { App } from './app.tsx';
import { keepFocus } from './keep-focus.ts';
import { Locked } from './locked.tsx';
import { checkOwnPages } from './pages.ts';
import { provideRandomUuid } from './random-uuid.ts';
import 'uplot/dist/uPlot.min.css';
import './style.css';

provideRandomUuid();
// The console's own pages must work also if those of the system throw while they load.
const own = await import('./own-pages.ts')
  .then((file) => ({ ownPages: checkOwnPages(file.default) }))
  .catch((error: unknown) => ({ ownPages: [], fault: `The system's own pages do not load: ${messageOf(error)}` }));
const root = document.getElementById('app');
if (root) {
  const showApp = () => render(<App {...own} />, root);
  refusals.addEventListener('secret', () => {
    render(<Locked />, root);
    // A new secret arrives in the fragment. The listener is added once, however often the secret is refused.
    addEventListener('hashchange', showApp, { once: true });
  });
  showApp();
  keepFocus(root);
}
