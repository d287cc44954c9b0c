/** Makes a loop that uses the DOM reach the limit on steps about as soon as one that only computes. */
import { existsSync } from 'node:fs'
import { createRequire } from 'node:module'
import { join } from 'node:path'
import { running } from '../../../nodejs/host/current.ts'
import { Program } from '../../../nodejs/host/program.ts'

/** Where the versions of jsdom keep their interfaces. With any other, such a loop only takes longer to be reported. */
const FOLDERS = ['lib/jsdom/living/generated', 'lib/generated/idl']
const INTERFACES = ['Node', 'Document', 'Element', 'HTMLElement']
/** A call of the DOM costs as much as this many iterations without one. */
const STEPS_PER_USE = 200

interface DomInterface {
  /** Each member of the interface begins with this check of its receiver, before it has changed anything. */
  is: (value: unknown) => boolean
}

const counted = new WeakSet<DomInterface>()

/** Only the first call in each iteration counts, so code without loop counters, such as Testing Library, is free. */
export function countDomSteps(jsdomFolder: string): void {
  const files = FOLDERS.flatMap((folder) => INTERFACES.map((name) => join(jsdomFolder, folder, `${name}.js`)))
  for (const file of files.filter((one) => existsSync(one))) {
    const members = createRequire(file)(file) as DomInterface
    if (counted.has(members)) continue
    counted.add(members)
    const { is } = members
    members.is = (value) => {
      if (running instanceof Program) running.weighIteration(STEPS_PER_USE)
      return is(value)
    }
  }
}
