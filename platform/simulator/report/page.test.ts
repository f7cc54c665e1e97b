import { expect, test } from '@jest/globals';
import { drawPage } from './page.ts';

test("a story's texts stay text on its page", () => {
  const text = '</div><script>alert("x")</script>';
  const drawn = [
    { from: 'users', to: text, label: text },
    { over: text, note: text },
  ];
  const page = drawPage({
    title: text,
    finding: text,
    replay: text,
    lines: [{ atMs: 0, kind: 'request', who: text, text, drawn }],
  });
  expect(page).not.toContain('<script');
  expect(page.split('&#60;script&#62;')).toHaveLength(8);
});
