/** An account that the operator makes and may revoke, and the check of what its login can do in the end. */
import type { NodeId } from '../../../../sim/machine/machine.ts'
import { ADMIN, type Cluster } from '../../cluster/cluster.ts'
import { insistOnCommand, TASKS_FINISH } from '../../cluster/operator.ts'
import { type Actor, describeCommand } from '../../site/actor.ts'
import { describeReply, documentOf, type Reply } from '../../site/http.ts'
import type { SearchApi } from './api.ts'

export type AccountTask = { readonly kind: 'account'; readonly ending: 'none' | 'logout' | 'remove-user' }

const NAME = 'ada'
const PASSWORD = 'a long and simulated password'
/** It has the account that is then removed. */
const CHECKPOINT = '/srv/checkpoint-with-account'
const ACCESS_HOLDS = 'only a valid login has access'

export class Account {
  private readonly cluster: Cluster
  private token: string | undefined
  private isRevoked = false
  private hasCheckpoint = false

  constructor(cluster: Cluster) {
    this.cluster = cluster
  }

  async run(actor: Actor, api: SearchApi, { ending }: AccountTask): Promise<void> {
    await this.changeAccount(actor, 'add-user', /already/)
    await actor.insist(ACCESS_HOLDS, `${NAME} can log in`, async () => {
      const reply = await this.logIn(actor, api)
      if (reply.status === 401)
        actor.report(ACCESS_HOLDS, 'lost account', `the login of a new account got ${describeReply(reply)}`)
      if (reply.status !== 200) return describeReply(reply)
      this.token = documentOf<{ token: string }>(reply).token
      return undefined
    })
    if (ending === 'remove-user') await this.remove(actor)
    else if (ending === 'logout')
      await actor.insist(TASKS_FINISH, `${NAME} has logged out`, async () => {
        const reply = await this.request(actor, api, this.pickHost(actor), 'POST', '/api/auth/logout')
        return reply.status !== undefined && reply.status < 300 ? undefined : describeReply(reply)
      })
    this.isRevoked = ending !== 'none'
  }

  /** Without a login, this checks that a guest is refused. */
  async audit(actor: Actor, api: SearchApi, host: NodeId): Promise<void> {
    const hasAccess = this.token !== undefined && !this.isRevoked
    await actor.insist(ACCESS_HOLDS, `${host} decides on a login`, async () => {
      const reply = await this.request(actor, api, host, 'GET', '/api/nodes')
      const isRefused = reply.status === 401 || reply.status === 403
      if (reply.status !== 200 && !isRefused) return describeReply(reply)
      const summary = `${host} answered ${hasAccess ? 'a valid' : 'a missing or revoked'} login with ${describeReply(reply)}`
      if (isRefused === hasAccess) actor.report(ACCESS_HOLDS, hasAccess ? 'refused' : 'admitted', summary)
      return undefined
    })
  }

  /** This changes the files, so it comes after all other checks. */
  async auditRollback(actor: Actor, api: SearchApi): Promise<void> {
    if (!this.hasCheckpoint) return
    const restore = this.cluster.words('client', ['restore', CHECKPOINT, 'overwrite=true'])
    await insistOnCommand(actor, 'the files are rolled back', restore)
    await actor.insist(ACCESS_HOLDS, `${NAME} is refused`, async () => {
      const reply = await this.logIn(actor, api)
      if (reply.status === 200)
        actor.report(ACCESS_HOLDS, 'restored account', 'a rollback of files has brought a removed account back')
      return reply.status === 401 ? undefined : describeReply(reply)
    })
  }

  private async remove(actor: Actor): Promise<void> {
    await insistOnCommand(actor, 'a checkpoint is made', this.cluster.words('client', ['checkpoint', CHECKPOINT]))
    this.hasCheckpoint = true
    await this.changeAccount(actor, 'remove-user', /no such|no account/i)
  }

  private logIn(actor: Actor, api: SearchApi): Promise<Reply> {
    const body = JSON.stringify({ name: NAME, password: PASSWORD })
    return actor.request(api.endpointOf(this.pickHost(actor)), { method: 'POST', path: '/api/auth/login', body })
  }

  /** @param ifDone the message with which the command refuses to repeat what an unfinished attempt has done */
  private async changeAccount(actor: Actor, request: string, ifDone: RegExp): Promise<void> {
    let attempts = 0
    await actor.insist(TASKS_FINISH, `${request} has succeeded`, async () => {
      const words = this.cluster.words('client', [request, NAME])
      const result = await actor.command(ADMIN, words, { input: `${PASSWORD}\n` })
      const wasDone = ++attempts > 1 && result.lines.some((line) => ifDone.test(line))
      return result.exitCode === 0 || wasDone ? undefined : describeCommand(result)
    })
  }

  private request(actor: Actor, api: SearchApi, host: NodeId, method: string, path: string): Promise<Reply> {
    const headers = this.token === undefined ? {} : { authorization: `Bearer ${this.token}` }
    return actor.request(api.endpointOf(host), { method, path, headers })
  }

  private pickHost({ program }: Actor): NodeId {
    return program.ctx.random.pick(this.cluster.currentServers)
  }
}
