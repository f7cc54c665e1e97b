import installToday from '../../test/packages/global-setup.js';
import { installRelease } from '../checkout.ts';
import { findRelease } from '../releases.ts';

/** Installs the release from the git history, and today's package from its tarball. */
export default async function setUp() {
  const [root] = await Promise.all([installRelease(findRelease('0.9.0')), installToday()]);
  process.env.TRADEWIND_TEST_RELEASE = root;
}
