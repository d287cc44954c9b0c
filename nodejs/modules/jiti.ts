import { createRequire } from 'node:module'
import type { createJiti } from 'jiti'
import { asOwnWork } from '../helpers/own-work.ts'

type Jiti = ReturnType<typeof createJiti>
let loaded: Jiti | undefined

/** Loads jiti on first use, because runs without Node.js programs do not need it. */
export function jiti(): Jiti {
  loaded ??= asOwnWork(() => {
    const { createJiti: create } = createRequire(import.meta.url)('jiti') as { createJiti: typeof createJiti }
    return create(import.meta.url, { fsCache: false })
  })
  return loaded
}
