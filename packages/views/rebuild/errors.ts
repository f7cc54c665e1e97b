import { errorCatalogue } from '@tradewind/messages/errors.ts';

export const rebuildErrors = errorCatalogue('views/rebuild', {
  'log-too-short': { title: 'The log does not reach to where the read model stands', canRetry: false },
  'rebuild-running': { title: 'The read model is being rebuilt already', canRetry: true },
  'rebuild-waits': { title: 'A candidate waits to be accepted or discarded', canRetry: false },
  'rebuild-differs': { title: 'The rebuilt read model differs from the one that is read', canRetry: false },
  'nothing-retired': { title: 'No earlier generation is kept', canRetry: false },
});
