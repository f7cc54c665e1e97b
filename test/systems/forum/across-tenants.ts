import { system, workload } from 'tradewind';
import { pagesWith } from './pages.ts';

const tenants = true;
const pages = pagesWith({ slug: { value: (page) => page.slug, acrossTenants: true } }, { tenants });

/** The tenants race for a few slugs, and free them again. */
const editors = workload({
  visits: {
    async editors({ id, post, random }) {
      const place = () => ({ pageId: id, slug: random.pick(['home', 'news', 'help', null]) });
      await post('/pages', place());
      await post('/placings', { runId: id, first: place(), next: place() });
    },
  },
});

export default system('forum', { services: [pages], workload: editors, tenants, platformRole: 'platform' });
