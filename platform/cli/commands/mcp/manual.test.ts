import { expect, test } from '@jest/globals';
import { searchManual } from './manual.ts';

/** Questions that a model has written in a user's words, each with the name of the page that answers it. */
const QUESTIONS = {
  'send a reminder every Monday morning': 'schedules',
  'delete everything about a user for GDPR': 'personal-data',
  'make sure usernames are unique': 'unique',
  'verify the signature of a Stripe callback': 'webhooks',
  'load a big CSV file into the system': 'importing',
  'my saga is stuck, how do I fix it': 'stuck-sagas',
  'limit how many calls go to a payment provider': 'workers',
  'use Prisma with my own tables': 'tables',
  'add a field to an event that is already stored': 'contracts',
  'restore the database from last night': 'backups',
  'log in with a session cookie': 'login',
  'show live updates in the browser': 'frontends',
  'run it inside a Next.js app': 'frameworks',
  'write a service in Python': 'other-languages',
  'deploy with Argo CD': 'gitops',
  'retry messages from the dead letter queue': 'poison',
  'rotate passwords and keys': 'secrets',
  'delete old events after a year': 'retention',
  'sort and paginate a list': 'views',
  'send ten percent of traffic to a new version': 'canary',
};

function pagesFor(question: string): string[] {
  const pages = searchManual(question).split('\n');
  return [...new Set(pages.map((line) => line.slice(0, line.indexOf(':'))))];
}

test('the right page is among the first three for at least 17 of 20 plain questions', () => {
  const missed = Object.entries(QUESTIONS).filter(
    ([question, page]) =>
      !pagesFor(question)
        .slice(0, 3)
        .some((each) => each.endsWith(`/${page}.md`)),
  );
  expect(missed.slice(3)).toEqual([]);
});

test('an error code leads to its line', () => {
  expect(searchManual('nothing-retired')).toMatch(/^reference\/errors\.md: .*`nothing-retired`/m);
});

test('words that the manual lacks are said to be missing', () => {
  expect(searchManual('xylophone')).toContain('none of these words');
});
