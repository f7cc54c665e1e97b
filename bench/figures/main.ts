import { setTimeout as sleep } from 'node:timers/promises';
import { readQueries } from '../../charts/test/dashboard.ts';
import { REPLICAS, startObservedPlatform } from '../../charts/test/observed-platform.ts';
import type { Series } from '../../charts/test/prometheus.ts';
import { writePictures } from '../picture.ts';
import { panelsPicture, type Point } from './panels-picture.ts';
import { planScenes, type Figure, type Scene } from './scenes.ts';

/** The script of `make figures`, which draws the dashboards' queries while processes hang and are killed. */
const SECONDS = 60;
/** The most lines of a panel that can be told apart. If there are more, those with the greatest values are drawn. */
const MAX_LINES = 6;

const platform = await startObservedPlatform({ replicas: REPLICAS, perSecond: 20, readsPerSecond: 40 });
try {
  await sleep(6_000); // The wait gives rates the scrapes that they need.
  const pictures = [];
  for (const { incidents, figures } of await planScenes(platform)) {
    await play(incidents);
    for (const { dashboard, alt, panels } of figures) {
      const read = panels.map(async (title) => ({ title, points: await readPanel(dashboard, title) }));
      pictures.push(panelsPicture(`dashboard-${dashboard}`, { alt, panels: await Promise.all(read), incidents }));
    }
  }
  await writePictures(pictures);
} finally {
  await platform.stop();
}

async function play(incidents: Scene['incidents']): Promise<void> {
  const begun = Date.now();
  const second = (at: number) => sleep(begun + at * 1_000 - Date.now());
  for (const { from, to, action, process } of incidents) {
    await second(from);
    await platform.control(process, action).catch((error: unknown) => {
      if (action !== 'kill') throw error; // A killed gateway may die before it passes the response on.
    });
    await second(to);
    if (action === 'hang') await platform.control(process, 'revive');
  }
  await second(SECONDS);
}

/** Reads the lines of a panel. If it shows the replicas of all services, only those of orders are kept. */
async function readPanel(dashboard: Figure['dashboard'], panel: string): Promise<Point[]> {
  const begun = Date.now() / 1_000 - SECONDS;
  const queries = readQueries(dashboard).filter((each) => each.panel === panel);
  const lines = await Promise.all(
    queries.map(async ({ legend, expression }) =>
      (await platform.query(expression, SECONDS)).map((series) => ({ legend, ...series })),
    ),
  );
  const shown = lines
    .flat()
    .filter(({ labels }) => labels['endpoint'] === undefined || labels['service'] === 'orders')
    .sort((one, other) => greatest(other) - greatest(one))
    .slice(0, MAX_LINES);
  const endpoints = [...new Set(shown.map(({ labels }) => labels['endpoint']))].sort();
  return shown.flatMap(({ legend, labels, points }) => {
    const named: Series['labels'] = { ...labels, replica: String(endpoints.indexOf(labels['endpoint']) + 1) };
    const label = legend.replace(/\{\{(\w+)\}\}/g, (_, name: string) => named[name] ?? '');
    return points.map(([at, value]) => ({ label, second: Math.round(at - begun), value }));
  });
}

function greatest({ points }: Series): number {
  return Math.max(...points.map(([, value]) => value));
}
