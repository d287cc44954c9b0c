import { makeAccount } from './accounts.ts'
import { type Account, Person } from './person.ts'
import type { SharedFolder } from './scene.ts'

/** A simulated administrator who publishes and unpublishes folders, and removes accounts that are in use. */
export class Administrator {
  readonly person: Person
  private account: Account | undefined

  constructor(person: Person) {
    this.person = person
  }

  /** Creates the administrator's account with the cluster key, as `petrel client distrisearch add-user` does. */
  async begin(operator: Person): Promise<void> {
    this.account = await makeAccount(operator, this.person.who, 'admin')
    await this.person.logIn(this.account)
  }

  async act(): Promise<void> {
    const { person } = this
    const { random, scene } = person
    if (person.token === undefined) await person.logIn(this.account!)
    else if (random.chance(0.5)) await this.shareFolder(random.pick(scene.folders))
    else await this.removeVisitor()
  }

  /** Toggles whether a folder is public. After an unknown outcome, the folder is never changed again. */
  async shareFolder(folder: SharedFolder): Promise<void> {
    const { node, path, isPublic } = folder
    if (isPublic === undefined) return
    folder.isPublic = undefined
    folder.changes++
    const body = { node, path, isPublic: !isPublic }
    const isDone = await this.person.change({ request: 'PUT /api/public-folders', body })
    folder.isPublic = isDone === undefined ? undefined : isDone ? !isPublic : isPublic
    folder.changes++
  }

  /** Creates an account, logs in and removes it. Its token must be rejected from then on. */
  private async removeVisitor(): Promise<void> {
    const { random, scene } = this.person
    const account = await makeAccount(this.person, 'visitor', 'user')
    const visitor = new Person(account.name, scene, random)
    await visitor.logIn(account)
    const { token } = visitor
    const isRemoved = await this.person.change({ request: `DELETE /api/accounts/${account.name}` })
    if (isRemoved !== true || token === undefined) return
    scene.invalidLogins.push({ who: `${account.name} with a login of an account that was removed`, token })
  }
}
