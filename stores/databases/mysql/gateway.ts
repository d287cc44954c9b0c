import { createHash } from 'node:crypto'
import { Decoder } from '../../../sim/protocols/decoder.ts'
import { MysqlFields } from '../../../sim/protocols/mysql-values.ts'
import { CAPABILITIES, ERROR, LOGIN_HEAD_BYTES, mysqlPacket, OK } from '../../../sim/protocols/mysql.ts'
import type { Gateway } from '../engine/driver.ts'
import type { Account } from '../engine/migration.ts'
import { packetOf } from './codec.ts'

const ACCESS_DENIED = 1045
const SHA1_BYTES = 20
const HEAD_BYTES = 4
const COM_CHANGE_USER = 17

/** Checks the response of mysql_native_password (SHA-1) or caching_sha2_password. */
export function proves(proof: Uint8Array, password: string, nonce: Uint8Array): boolean {
  const isNative = proof.length === SHA1_BYTES
  const hash = (...parts: Uint8Array[]): Buffer =>
    createHash(isNative ? 'sha1' : 'sha256')
      .update(Buffer.concat(parts))
      .digest()
  const once = hash(Buffer.from(password))
  const mask = isNative ? hash(nonce, hash(once)) : hash(hash(once), nonce)
  return once.every((byte, at) => (byte ^ mask[at]!) === proof[at])
}

/** Clients write this command as one packet, on its own. */
function isChangeOfUser(bytes: Uint8Array): boolean {
  return (
    bytes[HEAD_BYTES] === COM_CHANGE_USER && new MysqlFields(bytes).integer(HEAD_BYTES) === bytes.length - HEAD_BYTES
  )
}

/**
 * Offers TLS, and withholds compression so that reports can read the traffic. It also checks the password of the
 * configured user, who has none in the server: MySQL would accept one only over real TLS or with RSA.
 */
export class MysqlGateway implements Gateway {
  private readonly account: Account
  private readonly packets = new Decoder<{ sequence: number; body: Uint8Array }>(mysqlPacket)
  private phase: 'greeting' | 'login' | 'authentication' | 'changing user' | 'done' = 'greeting'
  /** The difference between the client's and the server's packet numbers. The server never sees the TLS request. */
  private shift = 0
  private nonce: Uint8Array = new Uint8Array(0)
  private plugin = ''

  constructor(account: Account) {
    this.account = account
  }

  request(bytes: Uint8Array): ReturnType<Gateway['request']> {
    if (this.phase === 'done')
      return isChangeOfUser(bytes) ? this.changeUser(bytes.subarray(HEAD_BYTES)) : { toServer: bytes }
    // The server asks for the password once more, which has been checked already.
    if (this.phase === 'changing user') return { toServer: packetOf(bytes[HEAD_BYTES - 1]!, new Uint8Array(0)) }
    const forwarded: Buffer[] = []
    for (const { sequence, body } of this.packets.push('client', bytes)) {
      if (this.phase !== 'login' || body.length < LOGIN_HEAD_BYTES)
        forwarded.push(packetOf(sequence - this.shift, body))
      else if (body.length === LOGIN_HEAD_BYTES) this.shift = 1
      else {
        const login = this.login(Buffer.from(body))
        if (login === undefined) return { toClient: packetOf(sequence + 1, this.refusal()) }
        forwarded.push(packetOf(1, login))
        this.phase = 'authentication'
      }
    }
    return forwarded.length === 0 ? {} : { toServer: Buffer.concat(forwarded) }
  }

  reply(bytes: Buffer): Buffer {
    if (this.phase === 'done') return bytes
    const packets = this.packets.push('server', bytes).map(({ sequence, body }) => {
      if (body[0] === OK || body[0] === ERROR) this.phase = 'done'
      return packetOf(sequence + this.shift, this.phase === 'greeting' ? this.greeting(Buffer.from(body)) : body)
    })
    return Buffer.concat(packets)
  }

  private greeting(body: Buffer): Buffer {
    const fields = new MysqlFields(body)
    fields.string()
    const [, nonceStart, , low, , high, , nonceEnd] = [4, 8, 1, 2, 3, 2, 11, 12, 1].map(
      (size) => fields.bytes(size) as Buffer,
    )
    low!.writeUInt16LE((low!.readUInt16LE() | CAPABILITIES.ssl) & ~CAPABILITIES.compress)
    high!.writeUInt16LE(high!.readUInt16LE() & ~(CAPABILITIES.zstd >> 16))
    this.nonce = Buffer.concat([nonceStart!, nonceEnd!])
    this.plugin = fields.string()
    this.phase = 'login'
    return body
  }

  /** Returns undefined for a wrong password. */
  private login(body: Buffer): Buffer | undefined {
    const { user, password } = this.account
    const capabilities = body.readInt32LE() & ~CAPABILITIES.ssl
    body.writeInt32LE(capabilities)
    const fields = new MysqlFields(body)
    const [head, name, proof] = [fields.bytes(LOGIN_HEAD_BYTES), fields.string(), fields.value()]
    if (name !== user && name !== 'root') return body
    if (name === user && password && !proves(proof, password, this.nonce)) return undefined
    const texts = [name, '']
    if (capabilities & CAPABILITIES.connectWithDatabase) texts.push(fields.string())
    if (capabilities & CAPABILITIES.pluginAuth) {
      fields.string()
      texts.push(this.plugin)
    }
    return Buffer.concat([head, Buffer.from(`${texts.join('\0')}\0`), fields.rest])
  }

  /** This command logs in again, with the nonce of the greeting. */
  private changeUser(body: Uint8Array): ReturnType<Gateway['request']> {
    const { user, password } = this.account
    const fields = new MysqlFields(body.subarray(1))
    const [name, proof, database, charset] = [fields.string(), fields.value(), fields.string(), fields.bytes(2)]
    if (name !== user && name !== 'root') return { toServer: packetOf(0, body) }
    if (name === user && password && !proves(proof, password, this.nonce))
      return { toClient: packetOf(1, this.refusal()) }
    this.phase = 'changing user'
    this.shift = 0
    const plugin = fields.string() === '' ? '' : `${this.plugin}\0`
    const parts = [
      Buffer.of(COM_CHANGE_USER),
      Buffer.from(`${name}\0\0${database}\0`),
      charset,
      Buffer.from(plugin),
      fields.rest,
    ]
    return { toServer: packetOf(0, Buffer.concat(parts)) }
  }

  private refusal(): Buffer {
    const message = `#28000Access denied for user '${this.account.user}'@'localhost'`
    return Buffer.concat([Buffer.of(ERROR, ACCESS_DENIED, ACCESS_DENIED >> 8), Buffer.from(message)])
  }
}
