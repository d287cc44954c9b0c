/** Added to the path of Prisma's runtime, this names the addon that stands in for its native engine. */
export const PRISMA_ENGINE_SUFFIX = '.prisma-engine.node'

/** Only Prisma's runtime for the native engine has this text, also when it is copied or bundled. */
const RUNTIME_MARK = 'PrismaLibraryEngineCache'
const ENGINE_PATH = /process\.env\.PRISMA_QUERY_ENGINE_LIBRARY\b(?!\s*=[^=])/g
/** Without an answer to this command, Prisma prints advice to install OpenSSL. */
const LIBSSL_PROBE = /`ldconfig -p [^`\n]*`/

/**
 * Prisma searches for an engine that was downloaded for the host's OpenSSL, unless a variable names one. This gives it
 * that name without changing the program's environment. Other modules are unchanged.
 */
export function withPrismaEngine(seenPath: string, source: string): string {
  if (!source.includes(RUNTIME_MARK)) return source
  return source
    .replaceAll(ENGINE_PATH, () => JSON.stringify(seenPath + PRISMA_ENGINE_SUFFIX))
    .replace(LIBSSL_PROBE, "'echo libssl.so.3'")
}
