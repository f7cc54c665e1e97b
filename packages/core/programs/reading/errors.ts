import { errorCatalogue } from '@tradewind/messages/errors.ts';

export const programErrors = errorCatalogue('programs', {
  'program-unavailable': { title: 'The program of a remote service is away, or has another secret', canRetry: true },
  'program-failed': { title: 'The program of a remote service has answered with an error', canRetry: false },
  'program-unproven': { title: "An answer is not signed with the program's secret", canRetry: false },
  'program-answer-invalid': { title: "A program's answer does not follow the protocol", canRetry: false },
});
