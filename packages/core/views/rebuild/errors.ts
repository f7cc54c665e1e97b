import { errorCatalogue } from '@tradewind/messages/errors.ts';

export const rebuildErrors = errorCatalogue('views/rebuild', {
  'log-too-short': { title: 'The log ends before the position that the read model has reached', canRetry: false },
  'rebuild-running': { title: 'The read model is being rebuilt already', canRetry: true },
  'rebuild-waits': { title: 'A rebuilt generation waits to be accepted or discarded', canRetry: false },
  'rebuild-differs': { title: 'The rebuilt read model differs from the live one', canRetry: false },
  'nothing-retired': { title: 'No earlier generation is kept', canRetry: false },
});
