/** Tells the code of a page from the tools that read the same DOM. */
import { callSites } from '../../../nodejs/host/call-sites.ts'
import { isOwnUrl } from '../../../sim/process/user-frame.ts'

/** jsdom, its selector engines and Testing Library. A page's own copy of a package is part of its bundle. */
const TOOL =
  /[\\/]node_modules[\\/](?:jsdom|nwsapi|@asamuzakjp|cssstyle|@testing-library|dom-accessibility-api|pretty-format)[\\/]/

/** Call this in the trap of a proxy. Returns whether Petrel or a tool, and not the page or the test, has set it off. */
export function isReadByTool(trap: (...items: never[]) => unknown): boolean {
  const { stackTraceLimit } = Error
  const capture = {} as Error
  // The traps of jsdom and of other prototypes come first, and Reflect has frames too.
  Error.stackTraceLimit = 8
  Error.captureStackTrace(capture, trap)
  Error.stackTraceLimit = stackTraceLimit
  // A built-in function has no line. An inline handler has one, but no file.
  const caller = callSites(capture).find((site) => site.getLineNumber() !== null && !passesOn(site))
  const file = caller?.getFileName() ?? ''
  return TOOL.test(file) || (file.startsWith('file:') && isOwnUrl(file))
}

function passesOn(site: NodeJS.CallSite): boolean {
  return /^(?:get|has|set|ordinarySetWithOwnDescriptor)$/.test(site.getFunctionName() ?? '') && isInProxy(site)
}

function isInProxy(site: NodeJS.CallSite): boolean {
  return /[\\/](?:jsdom[\\/]lib|async-nodes[\\/]browser)[\\/]/.test(site.getFileName() ?? '')
}
