const FAILURE_STATUS = 500

// Only trials run this function.
exports.toStatus = (error) => {
  if (error.code === '23514') return 409
  return Number(process.env.FAILURE_STATUS ?? FAILURE_STATUS)
}
