import type { AcknowledgementStore } from './installation.ts';

export async function openAcknowledgementsFile(file: string): Promise<AcknowledgementStore> {
  const { readAcknowledgements, changeAcknowledgements } =
    await import('@tradewind/run/running-system/acknowledgements-file.ts');
  return { read: () => readAcknowledgements(file), change: (change) => changeAcknowledgements(file, change) };
}
