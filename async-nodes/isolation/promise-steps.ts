import { running } from '../../nodejs/host/current.ts'
import { Program } from '../../nodejs/host/program.ts'

/** A chain keeps its promises alive. With this weight, it ends at about 100 MB. */
const STEPS_PER_THEN = 100

const counted = new WeakSet<object>()

/** Plainly imported code has no loop counters, so its calls of `then` count: an endless chain of promises ends. */
export function countPromiseSteps(realm: object): void {
  const { prototype } = Reflect.get(realm, 'Promise') as PromiseConstructor
  if (counted.has(prototype)) return
  counted.add(prototype)
  const { then: real } = prototype
  function then(this: Promise<unknown>, done?: () => unknown, failed?: () => unknown): Promise<unknown> {
    if (running instanceof Program && running.spec.isAsyncNode === true) running.stepInLibrary(STEPS_PER_THEN)
    return real.call(this, done, failed)
  }
  Reflect.set(prototype, 'then', then)
}
