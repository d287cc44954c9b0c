/** Decides what the commands of a trial become, so that they reach nothing but their own numbered database. */
import { createHash } from 'node:crypto'
import { Obstructed } from '../../../contract/obstacle.ts'
import type { Words } from '../external/link.ts'
import { ONE_COMMAND } from '../external/scripts.ts'

/** A hash that marks a database as a copy. It has the `owner`, and the command that a script was `refused`. */
export const MARKER = 'petrel:copy'

/** These run as scripts, which hide the marker and deliver no message. */
const EMULATED = /^(?:S?PUBLISH|KEYS|SCAN|DBSIZE|FLUSHDB|COPY)$/
const HARMLESS_WITHOUT_KEYS = /^(?:MULTI|EXEC|DISCARD|UNWATCH|PING|ECHO|TIME|INFO|PUBSUB|WAIT|XGROUP|XINFO|OBJECT)$/
/** The code of a function cannot be guarded, and search indexes exist only for database 0. */
const ESCAPING_WITH_KEYS = /^(?:MOVE|MIGRATE|FCALL|FCALL_RO|_?FT\..*)$/
/** Ways to reach the real `redis` object. */
const REFLECTION = /\b(?:_G|[gs]etfenv|loadstring)\b|(?<![\w.:])load\(/
const UNKNOWN_HASH = '0'.repeat(40)

/** One line, so that errors name the right line of the script. Valkey also calls `redis` by the name `server`. */
function guardAgainst(refused: readonly string[]): string {
  return `local redis = redis do
    local real, refused = redis, ${JSON.stringify(` ${refused.join(' ')} `)}
    local function visible(keys)
      for at = #keys, 1, -1 do if keys[at] == '${MARKER}' then table.remove(keys, at) end end
      return keys
    end
    local function guarded(call) return function(command, ...)
      local name = tostring(command):upper()
      if refused:find(' ' .. name .. ' ', 1, true) or name == 'COPY' and select('#', ...) > 3 then
        real.pcall('HSET', '${MARKER}', 'refused', name)
        error('A trial of petrel test may not run ' .. name)
      end
      if name == 'PUBLISH' then return call('PUBSUB', 'NUMSUB', (...))[2] end
      if name == 'SPUBLISH' then return call('PUBSUB', 'SHARDNUMSUB', (...))[2] end
      if name == 'FLUSHDB' then
        for _, key in ipairs(visible(call('KEYS', '*'))) do call('DEL', key) end
        return { ok = 'OK' }
      end
      local reply = call(command, ...)
      if name == 'KEYS' then visible(reply) elseif name == 'SCAN' then visible(reply[2] or {}) end
      return name == 'DBSIZE' and reply - 1 or reply
    end end
    redis = { call = guarded(real.call), pcall = guarded(real.pcall) }
    setmetatable(redis, { __index = function(_, name) return real[name] end })
  end local server = redis `.replaceAll(/\s+/g, ' ')
}

export class Containment {
  /** By hash. */
  private readonly scripts = new Map<string, string>()
  private readonly allowed = new Set<string>()
  private guard = ''

  /** Takes the reply to COMMAND. Until then, nothing is allowed. */
  learnCommands(commands: readonly (readonly unknown[])[]): void {
    const refused: string[] = []
    for (const [given, , flags, firstKey] of commands) {
      const name = String(given).toUpperCase()
      const hasKeys = firstKey !== 0 || (flags as readonly string[]).includes('movablekeys')
      const isContained = hasKeys ? !ESCAPING_WITH_KEYS.test(name) : HARMLESS_WITHOUT_KEYS.test(name)
      if (isContained || EMULATED.test(name)) this.allowed.add(name)
      else refused.push(name)
    }
    this.guard = guardAgainst(refused)
  }

  /** Returns the source of a script that the command sends. */
  noteScript(name: string, [, first = '', second]: Words): string | undefined {
    const isLoad = name === 'SCRIPT' && first.toUpperCase() === 'LOAD'
    const source = isLoad ? second : /^EVAL(?:_RO)?$/.test(name) ? first : undefined
    if (source !== undefined) this.scripts.set(createHash('sha1').update(source, 'latin1').digest('hex'), source)
    return source
  }

  contain(name: string, words: Words): Words {
    if (!this.allowed.has(name)) throw new Obstructed('server-wide', name)
    if (EMULATED.test(name)) return ['EVAL', this.guard + ONE_COMMAND, '0', ...words]
    if (!name.startsWith('EVAL')) return words
    const [, script = '', ...rest] = words
    const source = name.includes('SHA') ? this.scripts.get(script.toLowerCase()) : script
    // The server answers NOSCRIPT, upon which a client sends the source.
    if (source === undefined) return [name, UNKNOWN_HASH, ...rest]
    const reflection = REFLECTION.exec(source)?.[0]
    if (reflection !== undefined) throw new Obstructed('server-wide', `${reflection} in a script`)
    return [name.replace('SHA', ''), source.replace(/^(?:#![^\n]*\n)?/, (flags) => flags + this.guard), ...rest]
  }
}
