import { findSecretFiles } from './secret-files.ts';

// Ends an image's build if the project's folder, which is the argument, has brought in keys, secrets or dumps.

const found = findSecretFiles(process.argv[2] ?? '.');
if (found.length > 0) {
  console.error(`tradewind: the image would contain ${found.join(', ')}. Move that out of the project.`);
  process.exitCode = 2;
}
