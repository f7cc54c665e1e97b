import { kebabCase } from '@tradewind/messages/names.ts';

/** Returns the name of a command's worker, such as `shop.send-mail` for `shop.SendMail`. A browser can import this file. */
export function toWorkerName(command: string): string {
  return command.split('.').map(kebabCase).join('.');
}
