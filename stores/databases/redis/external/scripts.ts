/** The Lua that gives an ordinary server virtual time, seeded randomness and private channels. */

/** A hash that marks a database as Petrel's. It has the `owner`, and the time of the `next` expiry. */
export const MARKER = 'petrel:scratch'
/** Expiry times are stored 95 years late, so that the server never applies them itself. */
const LATE_MS = 3e12
/** A script that has written cannot be killed, and would block the server for everybody. */
const MAX_CALLS = 5_000_000
/** Starts the error for a use that cannot be simulated. */
export const UNSUPPORTED = 'PETREL_UNSUPPORTED'

const HELPERS = `
  local function whole(number) return string.format('%.0f', number) end
  local function find(a, first, word) for i = first, #a do if tostring(a[i]):upper() == word then return i end end end
  local function rank(text, salt) return tonumber(real.sha1hex((salt or seed) .. text):sub(1, 12), 16) + 1 end
  local function groups(items, width, salt)
    local found = {}
    for i = 1, #items, width do
      if items[i] ~= '${MARKER}' then found[#found + 1] = { rank(items[i], salt), unpack(items, i, i + width - 1) } end
    end
    table.sort(found, function(x, y) return x[1] < y[1] end)
    return found
  end
  local function flat(found)
    local items = {}
    for _, group in ipairs(found) do for i = 2, #group do items[#items + 1] = group[i] end end
    return items
  end
  local function shuffled(items, width) return #items == 0 and items or flat(groups(items, width)) end
  local function isHashed(key)
    local encoding = real.call('OBJECT', 'ENCODING', key)
    return encoding == 'hashtable' or encoding == 'skiplist'
  end
  local function deadline(amount, unit, isAbsolute)
    local at = amount * unit + (isAbsolute and 0 or now)
    if at <= now then return '1' end
    if at < (tonumber(real.call('HGET', '${MARKER}', 'next')) or math.huge) then real.call('HSET', '${MARKER}', 'next', whole(at)) end
    return whole(${LATE_MS} + at)
  end
  local function isPositive(text) return tostring(text):find('^[1-9]%d*$') end
  local function drawn(items, width, count)
    local found, chosen = groups(items, width, draw .. calls), {}
    for i = 1, count < 0 and #found > 0 and -count or math.min(count, #found) do
      chosen[i] = found[count < 0 and rank(i, draw .. calls) % #found + 1 or i]
    end
    return flat(chosen)
  end`

/**
 * For some commands, the code that runs instead. It has the words `a`, the `name`, and the `unit` of time in milliseconds.
 * Unless it returns, the edited words go to the server, which also rejects invalid ones.
 */
const HANDLERS: readonly (readonly [names: readonly string[], lua: string])[] = [
  [['TIME'], 'return { whole(math.floor(now / 1000)), whole(now % 1000 * 1000) }'],
  [
    ['TTL', 'PTTL', 'EXPIRETIME', 'PEXPIRETIME'],
    `local at = call('PEXPIRETIME', unpack(a, 2))
    if type(at) ~= 'number' or at < 0 then return at end
    return math.floor(math.max(0, at - ${LATE_MS} - (name:find('TTL') and now or 0)) / unit + 0.5)`,
  ],
  [
    ['SETEX', 'PSETEX'],
    `if #a == 4 and isPositive(a[3]) then a = { 'SET', a[2], a[4], 'PXAT', deadline(a[3], unit) } end`,
  ],
  [
    ['EXPIRE', 'PEXPIRE', 'EXPIREAT', 'PEXPIREAT'],
    `if tostring(a[3]):find('^%-?%d+$') then a[1], a[3] = 'PEXPIREAT', deadline(a[3], unit, name:find('AT$')) end`,
  ],
  [
    ['SET', 'GETEX'],
    `for i = name == 'SET' and 4 or 3, #a - 1 do
      local option = tostring(a[i]):upper()
      if (option:find('^[EP]X$') or option:find('^[EP]XAT$')) and isPositive(a[i + 1]) then
        a[i], a[i + 1] = 'PXAT', deadline(a[i + 1], option:find('^P') and 1 or 1000, #option == 4)
        break
      end
    end`,
  ],
  [['RESTORE'], `if isPositive(a[3]) then a[3], a[#a + 1] = deadline(a[3], 1, find(a, 5, 'ABSTTL')), 'ABSTTL' end`],
  [
    ['XADD'],
    `local at, widths = 3, { NOMKSTREAM = 1, MAXLEN = 2, MINID = 2, LIMIT = 2 }
    while widths[tostring(a[at]):upper()] do
      at = at + widths[a[at]:upper()] + ((a[at + 1] == '~' or a[at + 1] == '=') and 1 or 0)
    end
    if a[at] == '*' then
      local last = real.pcall('XREVRANGE', a[2], '+', '-', 'COUNT', 1)[1]
      a[at] = whole(math.max(now, last and tonumber(last[1]:match('%d+')) or 0)) .. '-*'
    end`,
  ],
  [
    ['XCLAIM', 'XAUTOCLAIM', 'XPENDING'],
    `if name == 'XPENDING' and #a > 3 or isPositive(a[5]) then error('${UNSUPPORTED} ' .. name .. ' with idle times.') end`,
  ],
  [['PUBLISH', 'SPUBLISH'], 'a[2] = a[2] and channels .. a[2]'],
  [['DBSIZE'], `return call('DBSIZE') - 1`],
  [
    ['FLUSHDB', 'FLUSHALL'],
    `for _, key in ipairs(shuffled(call('KEYS', '*'), 1)) do call('DEL', key) end return { ok = 'OK' }`,
  ],
  [['KEYS', 'SINTER', 'SUNION', 'SDIFF'], 'return shuffled(call(unpack(a)), 1)'],
  [
    ['SMEMBERS', 'HKEYS', 'HGETALL'],
    `if a[2] and isHashed(a[2]) then return shuffled(call(unpack(a)), name == 'HGETALL' and 2 or 1) end`,
  ],
  [
    ['HVALS'],
    `if #a == 2 and isHashed(a[2]) and real.call('TYPE', a[2]).ok == 'hash' then
      local values = {}
      for i, group in ipairs(groups(call('HGETALL', a[2]), 2)) do values[i] = group[3] end
      return values
    end`,
  ],
  [
    ['SCAN', 'SSCAN', 'HSCAN', 'ZSCAN'],
    `local at = name == 'SCAN' and 2 or 3
    local cursor, option = tonumber(a[at]), find(a, at + 1, 'COUNT')
    if cursor and (at == 2 or isHashed(a[2])) then
      local count, page = option and tonumber(a[option + 1]) or 10, {}
      local width = name:find('^[HZ]') and not find(a, 4, 'NOVALUES') and 2 or 1
      a[at], a[#a + 1], a[#a + 2] = '0', 'COUNT', '100000000'
      local all = call(unpack(a))
      if all.err then return all end
      for _, group in ipairs(groups(all[2], width)) do
        if #page >= count then return { whole(group[1]), flat(page) } end
        if group[1] >= cursor then page[#page + 1] = group end
      end
      return { '0', flat(page) }
    end`,
  ],
  [['RANDOMKEY'], `return drawn(call('KEYS', '*'), 1, 1)[1] or false`],
  [
    ['SPOP', 'SRANDMEMBER'],
    `if #a == 2 or #a == 3 and tostring(a[3]):find(name == 'SPOP' and '^%d+$' or '^%-?%d+$') then
      local members = call('SMEMBERS', a[2])
      if members.err then return members end
      members = drawn(members, 1, tonumber(a[3] or 1))
      if name == 'SPOP' then for _, member in ipairs(members) do call('SREM', a[2], member) end end
      return a[3] and members or members[1] or false
    end`,
  ],
]

export const WRAPPED_COMMANDS: ReadonlySet<string> = new Set(HANDLERS.flatMap(([names]) => names))

const HANDLER_TABLE = HANDLERS.map(
  ([names, lua]) => `handler = function(call, a, name, unit) do ${lua} end return call(unpack(a)) end
  ${names.map((name) => `handlers.${name} = handler`).join(' ')}`,
).join(' ')

/** One line, so that errors name the right line of the script. Valkey also calls `redis` by the name `server`. */
const PRELUDE = `local redis, math = redis, math do
  local real, calls, handlers, handler = redis, 0, {}
  local now, seed, draw, channels = unpack(cjson.decode(table.remove(ARGV)))
  ${HELPERS} ${HANDLER_TABLE}
  local function wrapped(call) return function(command, ...)
    local name = tostring(command):upper()
    calls = calls + 1
    if calls > ${MAX_CALLS} then error('${UNSUPPORTED} A script with millions of commands.') end
    if not handlers[name] then return call(command, ...) end
    return handlers[name](call, { command, ... }, name, name:find('^P') and 1 or 1000)
  end end
  local function random(low, high)
    calls = calls + 1
    local share = (rank(calls, draw) - 1) / 2 ^ 48
    if not low then return share end
    if not high then low, high = 1, low end
    return low + math.floor(share * (high - low + 1))
  end
  math = setmetatable({ random = random, randomseed = function(given) draw, calls = tostring(given), 0 end }, { __index = math })
  redis = setmetatable({ call = wrapped(real.call), pcall = wrapped(real.pcall) }, { __index = real })
end local server = redis `.replaceAll(/\s+/g, ' ')

export interface ScriptContext {
  readonly nowMs: number
  /** Decides the order of hash tables. */
  readonly seed: string
  /** Differs for each call. */
  readonly draw: string
  readonly channelPrefix: string
}

/** The words after EVAL. `rest` are the number of keys, the keys and the arguments. */
export function scriptCall(
  source: string,
  rest: readonly string[],
  { nowMs, seed, draw, channelPrefix }: ScriptContext,
): readonly string[] {
  const script = source.replace(/^(?:#!.*\n)?/, (flags) => flags + PRELUDE)
  return [script, ...rest, JSON.stringify([nowMs, seed, draw, channelPrefix])]
}

export const ONE_COMMAND = 'return redis.pcall(unpack(ARGV))'

/** Deletes the keys that have expired at a time. Returns the time of the next expiry, or -1. */
export const EXPIRE = `local now, due = tonumber(ARGV[1]), tonumber(redis.call('HGET', '${MARKER}', 'next'))
  if not due or due >= now then return due or -1 end
  due = nil
  for _, key in ipairs(redis.call('KEYS', '*')) do
    local at = redis.call('PEXPIRETIME', key) - ${LATE_MS}
    if at >= now then due = math.min(at, due or at) elseif at > 0 then redis.call('DEL', key) end
  end
  redis.call('HSET', '${MARKER}', 'next', due and string.format('%.0f', due) or '')
  return due or -1`

/** Returns 1 if the database was empty, and now belongs to an owner. */
export const CLAIM = `if redis.call('DBSIZE') > 0 then return 0 end return redis.call('HSET', '${MARKER}', 'owner', ARGV[1])`

const IS_OWNED = `redis.pcall('HGET', '${MARKER}', 'owner') == ARGV[1]`
export const RELEASE = `if ${IS_OWNED} then redis.call('FLUSHDB') end`

/** Three words for each key: its name, when it expires or 0, and its value. */
export const SAVE = `local words = {}
  for _, key in ipairs(redis.call('KEYS', '*')) do
    local at = #words
    words[at + 1], words[at + 2], words[at + 3] = key, math.max(0, redis.call('PEXPIRETIME', key)), redis.call('DUMP', key)
  end
  return words`

/** Its arguments are the owner, and the result of SAVE. */
export const LOAD = `if not (${IS_OWNED}) then return redis.error_reply('ERR another client has emptied the scratch database') end
  redis.call('FLUSHDB')
  for at = 2, #ARGV, 3 do redis.call('RESTORE', ARGV[at], ARGV[at + 1], ARGV[at + 2], 'ABSTTL') end
  redis.call('HSET', '${MARKER}', 'owner', ARGV[1])`
