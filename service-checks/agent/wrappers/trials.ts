/** The wrappers that `petrel test` needs, and a recording does not. */
import { watchHashing } from '../hashing/libraries.ts'
import { wrapMethod, type Wrappers } from '../packages/wrapping.ts'
import { orderJestFiles, orderVitestFiles } from '../runners/file-order.ts'
import { watchJestCircus, watchJestRunner } from '../runners/jest.ts'
import { watchMocha } from '../runners/mocha.ts'
import { watchVitestProjects, watchVitestRunner } from '../runners/vitest.ts'
import { isInTrial } from '../state.ts'
import { SCHEDULER_WRAPPERS } from './schedulers.ts'

export const TRIAL_WRAPPERS: Wrappers = {
  ...SCHEDULER_WRAPPERS,
  vitestRunner: watchVitestRunner,
  vitestProjects: watchVitestProjects,
  vitestSequencer: orderVitestFiles,
  jestSequencer: orderJestFiles,
  jestCircus: watchJestCircus,
  jestRunner: watchJestRunner,
  mocha: watchMocha,
  bcrypt: (exports) => watchHashing('bcrypt', exports),
  argon2: (exports) => watchHashing('argon2', exports),
  nobleScrypt: (exports) => watchHashing('noble scrypt', exports),
  // pino's transports would send the lines of trials from another thread.
  threadStream: ({ prototype }) => {
    wrapMethod(prototype, 'write', (proceed) => isInTrial() || proceed())
  },
}
