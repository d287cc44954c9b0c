import { join } from 'node:path'
import * as fc from 'fast-check'

// Applies to every property test without a seed of its own. fast-check prints the seed when a property fails.
const seed = Number(process.env['PETREL_TEST_SEED'] ?? 1)
if (!Number.isInteger(seed)) throw new Error('PETREL_TEST_SEED must be an integer.')
fc.configureGlobal({ seed })

// Each of the many child processes would parse these certificates, and no test leaves the host.
delete process.env['NODE_EXTRA_CA_CERTS']

// Test projects link to this package. Their vitest then loads it like an installed one, without transforming each file.
process.env['VITEST_MODULE_DIRECTORIES'] = ['dist', 'bin']
  .map((name) => join(import.meta.dirname, '../..', name))
  .join()

// The test files already use all cores.
process.env['PETREL_JOBS'] ??= '1'

// Each temporary project would otherwise compile the C code and initialise its databases again.
process.env['PETREL_CACHE_DIR'] ??= join(import.meta.dirname, '../../node_modules/.cache/petrel')
