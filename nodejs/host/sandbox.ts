import { type Clockwork, Realm } from './realm/realm.ts'
import { Untouched } from './realm/untouched.ts'
import { reclaimMemory } from './realm/reclaim.ts'

/** The size of the pool of idle sandboxes. Nearly all runs have fewer nodes than this. */
const MAX_IDLE = 100
const idle: Sandbox[] = []

interface CachedClasses {
  user: unknown
  classes: object
}

/**
 * A realm and the classes of simulated modules, reused between processes because they are slow to create and V8 has
 * already optimized their code. A program's changes to built-ins or those classes are undone when it ends. If that is
 * impossible, the sandbox is discarded.
 */
export class Sandbox {
  private readonly file: string
  private readonly cache = new Map<unknown, CachedClasses>()
  private readonly classes = new Untouched()
  private realm: Realm | undefined

  private constructor(file: string) {
    this.file = file
  }

  /** Returns an idle sandbox that has run the same program, or a new one. */
  static for(file: string): Sandbox {
    reclaimMemory()
    const place = idle.findIndex((sandbox) => sandbox.file === file)
    return place < 0 ? new Sandbox(file) : idle.splice(place, 1)[0]!
  }

  /** Creates classes once per sandbox. `make` receives a getter for the `user` of the current process. */
  classesOf<User, Classes extends object>(make: (user: () => User) => Classes, user: User): Classes {
    const known = this.cache.get(make)
    if (known !== undefined) {
      known.user = user
      return known.classes as Classes
    }
    const entry: CachedClasses = { user, classes: {} }
    const classes = make(() => entry.user as User)
    entry.classes = classes
    this.cache.set(make, entry)
    for (const value of Object.values(classes) as readonly { readonly prototype?: object }[]) {
      this.classes.add(value)
      if (value.prototype !== undefined) this.classes.add(value.prototype)
    }
    return classes
  }

  /** Returns the realm, prepared for the current process. */
  realmOf(clockwork: Clockwork, globals: Readonly<Record<string, unknown>>): Realm {
    if (this.realm === undefined) this.realm = new Realm(clockwork, globals)
    else this.realm.begin(clockwork, globals)
    return this.realm
  }

  /** Returns the sandbox to the pool after its process has ended, if it can be reset. */
  leave(): void {
    if (!this.classes.restore() || this.realm?.end() === false) return
    for (const entry of this.cache.values()) entry.user = undefined
    idle.push(this)
    if (idle.length > MAX_IDLE) idle.shift()
  }
}
