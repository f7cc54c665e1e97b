import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { parse, View } from 'vega';
import { compile, type TopLevelSpec } from 'vega-lite';
import manifest from '../package.json' with { type: 'json' };

/** A chart of a result, in Vega-Lite's terms: `results/NAME.json` holds it with its data. */
export interface Picture {
  /** The name of the file in docs/images, without its extension. */
  name: string;
  /** The picture's alternative text. */
  alt: string;
  chart: TopLevelSpec;
}

/** The colours of the sides, the same in each picture; legible on white, and for the colour-blind. */
export const COLOURS = { ours: '#0072b2', first: '#d55e00', second: '#009e73', third: '#cc79a7', quiet: '#767676' };

const STYLE: TopLevelSpec['config'] = {
  background: 'white',
  font: 'system-ui, -apple-system, "Segoe UI", Roboto, sans-serif',
  axis: {
    labelLimit: 0,
    labelFontSize: 11,
    titleFontSize: 12,
    titleFontWeight: 'normal',
    gridColor: '#e8e8e8',
    domainColor: '#999',
  },
  header: { labelFontSize: 13, labelFontWeight: 'bold', titleFontSize: 12 },
  legend: { labelLimit: 0, labelFontSize: 12, titleFontSize: 12 },
  view: { stroke: null },
};

const CAPTION = { orient: 'bottom', anchor: 'end', fontSize: 11, fontWeight: 'normal', color: COLOURS.quiet } as const;

/** Guides show a picture without its report, so the picture itself names the release that was measured. */
async function draw({ alt, chart }: Picture): Promise<string> {
  const title = { text: `Measured with Tradewind ${manifest.version}`, ...CAPTION };
  const { spec } = compile({ title, ...chart, padding: 12, config: { ...STYLE, ...chart.config } });
  const view = new View(parse(spec), { renderer: 'none' });
  const svg = await view.toSVG();
  view.finalize();
  const label = alt.replace(/[&"<]/g, (each) => `&#${each.charCodeAt(0)};`);
  return svg.replaceAll(/(\.\d\d)\d+/g, '$1').replace('<svg ', `<svg role="img" aria-label="${label}" `);
}

const folder = path.join(import.meta.dirname, '../docs/images');

export async function writePictures(pictures: Picture[]): Promise<void> {
  for (const picture of pictures) writeFileSync(path.join(folder, `${picture.name}.svg`), `${await draw(picture)}\n`);
}
