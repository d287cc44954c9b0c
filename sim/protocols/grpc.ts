import { headerOf, type HttpHeaders } from './http.ts'

/** The name of each status code, and the HTTP status that corresponds to it. */
const STATUSES = `OK:200 CANCELLED:499 UNKNOWN:500 INVALID_ARGUMENT:400 DEADLINE_EXCEEDED:504 NOT_FOUND:404
  ALREADY_EXISTS:409 PERMISSION_DENIED:403 RESOURCE_EXHAUSTED:429 FAILED_PRECONDITION:400 ABORTED:409 OUT_OF_RANGE:400
  UNIMPLEMENTED:501 INTERNAL:500 UNAVAILABLE:503 DATA_LOSS:500 UNAUTHENTICATED:401`.split(/\s+/)

/** Such as `gRPC shop.Orders/Create`. Undefined for a request that is not gRPC. */
export function grpcCallOf(headers: HttpHeaders): string | undefined {
  const isGrpc = /^application\/grpc(?:$|[+;])/.test(headerOf(headers, 'content-type') ?? '')
  return isGrpc ? `gRPC ${headerOf(headers, ':path')?.slice(1)}` : undefined
}

export function grpcStatusOf(headers: HttpHeaders): { readonly name: string; readonly httpStatus: number } | undefined {
  const code = headerOf(headers, 'grpc-status')
  if (code === undefined) return undefined
  const [name, status] = (STATUSES[Number(code)] ?? STATUSES[2]!).split(':')
  return { name: name!, httpStatus: Number(status) }
}
