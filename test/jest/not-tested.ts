/** Programs that some tests need, and how to get each. */
const SOURCES = {
  helm: 'https://helm.sh/docs/intro/install/, or `brew install helm`',
  kubeconform: 'https://github.com/yannh/kubeconform/releases, or `brew install kubeconform`',
  prometheus: '`apt-get install prometheus`, or `brew install prometheus`',
  promtool: 'it comes with Prometheus: `apt-get install prometheus`, or `brew install prometheus`',
  nginx: '`apt-get install nginx-light`, or `brew install nginx`',
  chromium: '`apt-get install chromium`, or Google Chrome',
};

export type Program = keyof typeof SOURCES;

const MISSING = 'not tested without ';

/** Returns the title of a group of skipped tests, by which `listNotTested` knows what they lack. */
export function titleForMissing(programOrImage: string): string {
  return MISSING + programOrImage;
}

/** The fields of Jest's result for one test file that are used here. */
export interface FileResult {
  testFilePath: string;
  testResults: { ancestorTitles: string[] }[];
}

/** Returns one sentence for each program or image that was missing. A test that lacks two counts for both. */
export function listNotTested(files: FileResult[]): string[] {
  const skipped = files.flatMap(({ testFilePath, testResults }) =>
    testResults
      .flatMap(({ ancestorTitles }) => ancestorTitles.filter((title) => title.startsWith(MISSING)))
      .map((title) => ({ file: testFilePath, lacks: title.slice(MISSING.length) })),
  );
  return [...Map.groupBy(skipped, ({ lacks }) => lacks)]
    .sort(([, some], [, others]) => others.length - some.length)
    .map(([lacks, tests]) => {
      const source = Object.hasOwn(SOURCES, lacks) ? SOURCES[lacks as Program] : `\`docker pull ${lacks}\``;
      const where = count(new Set(tests.map(({ file }) => file)).size, 'file');
      return `Not tested without ${lacks}: ${count(tests.length, 'test')} in ${where}. To get it: ${source}.`;
    });
}

function count(number: number, noun: string): string {
  return `${number} ${noun}${number === 1 ? '' : 's'}`;
}
