import { USERS, type StoryLine } from '@tradewind/simulation/story/story.ts';
import { formatInstant, withTimes, type BreachStory } from './breach-story.ts';

type Drawn = StoryLine['drawn'][number];

/**
 * The diagram's CSS. Each participant has two grid columns, with its lifeline between them. The first column has the
 * time.
 */
const STYLE = `
:root { color-scheme: light dark; --line: light-dark(#c5ccd6, #3d4654); --ink: light-dark(#1c2430, #dfe5ee); --paper: light-dark(#fff, #14181f);
  --soft: light-dark(#eef2f7, #222a36); --bad: light-dark(#b42318, #ff9188); --bad-soft: light-dark(#fdecea, #3a1d1b); }
body { margin: 2rem auto; max-width: 80rem; padding: 0 1rem; font: 15px/1.4 system-ui, sans-serif; color: var(--ink); background: var(--paper); }
h1 { font-size: 1.3rem; }
code, .note, .arrow { font-family: ui-monospace, monospace; font-size: 13px; overflow-wrap: anywhere; }
.finding { border-left: 4px solid var(--bad); background: var(--bad-soft); padding: .6rem .9rem; overflow-wrap: anywhere; }
.diagram { display: grid; row-gap: .45rem; margin: 1.5rem 0; }
.lifeline { border-right: 1px dashed var(--line); }
.who { grid-row: 1; justify-self: center; position: sticky; top: 0; z-index: 2; padding: .35rem .9rem; border: 1px solid var(--line); border-radius: 6px; background: var(--soft); font-weight: 600; }
time { grid-column: 1; align-self: end; padding-right: .6rem; text-align: right; font-size: 12px; opacity: .7; white-space: nowrap; }
.note { justify-self: center; padding: .25rem .6rem; border: 1px solid var(--line); border-radius: 4px; background: var(--soft); }
.note.fault, .note.error { border-color: var(--bad); color: var(--bad); background: var(--bad-soft); }
.note.release { border-color: var(--ink); font-weight: 600; }
.note.all { justify-self: stretch; text-align: center; }
.arrow { position: relative; padding: 0 .8rem .15rem; border-bottom: 1.5px solid; text-align: center; }
.arrow span { background: var(--paper); }
.arrow::after { content: ''; position: absolute; bottom: -5.5px; border: 5px solid transparent; }
.arrow.right::after { right: -5px; border-left: 9px solid; }
.arrow.left::after { left: -5px; border-right: 9px solid; }
`;

/** Renders a story as a sequence diagram in one self-contained HTML file without scripts. */
export function drawPage({ title, lines, finding, replay }: BreachStory): string {
  const rows = lines.flatMap((line) => line.drawn.map((drawn, index) => ({ line, drawn, isFirst: index === 0 })));
  const named = rows.flatMap(({ drawn }) => ('from' in drawn ? [drawn.from, drawn.to] : (drawn.over ?? [])));
  const participants = [...new Set([USERS, ...named])];
  const lifelineOf = (name: string) => 3 + 2 * participants.indexOf(name);
  const heads = participants.flatMap((name) => [
    `<div class="lifeline" style="grid-area: 1 / ${lifelineOf(name) - 1} / ${rows.length + 2}"></div>`,
    `<div class="who" style="grid-column: ${lifelineOf(name) - 1} / span 2">${escape(name)}</div>`,
  ]);
  const cells = rows.flatMap(({ line, drawn, isFirst }, index) => [
    isFirst ? `<time style="grid-row: ${index + 2}">${formatInstant(line.atMs)}</time>` : '',
    drawCell(drawn, line, { row: index + 2, lifelineOf }),
  ]);
  return `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>${escape(title)}</title>
<style>${STYLE}</style>
<h1>${escape(title)}</h1>
<div class="diagram" style="grid-template-columns: auto repeat(${2 * participants.length}, minmax(4.5rem, 1fr))">
${[...heads, ...cells].filter(Boolean).join('\n')}
</div>
<p class="finding">${escape(finding)}</p>
<p>Replay it: <code>${escape(replay)}</code></p>
</html>
`;
}

function drawCell(
  drawn: Drawn,
  line: StoryLine,
  { row, lifelineOf }: { row: number; lifelineOf(name: string): number },
): string {
  const cell = (classes: string, columns: string, text: string) =>
    `<div class="${classes}" style="grid-row: ${row}; grid-column: ${columns}"><span>${escape(withTimes(text, line))}</span></div>`;
  const note = (over: string | undefined, text: string) =>
    over === undefined
      ? cell(`note all ${line.kind}`, '2 / -1', text)
      : cell(`note ${line.kind}`, `${lifelineOf(over) - 1} / span 2`, text);
  if (!('from' in drawn)) return note(drawn.over, drawn.note);
  if (drawn.from === drawn.to) return note(drawn.from, `↻ ${drawn.label}`);
  const [from, to] = [lifelineOf(drawn.from), lifelineOf(drawn.to)];
  return cell(`arrow ${from < to ? 'right' : 'left'}`, `${Math.min(from, to)} / ${Math.max(from, to)}`, drawn.label);
}

function escape(text: string): string {
  return text.replaceAll(/[&<>"]/g, (each) => `&#${each.charCodeAt(0)};`);
}
