exports.default = async ({ container }) => {
  const body = { email: 'admin@example.com', password: 'test-password' }
  const user = await container.resolve('user').createUsers({ email: body.email })
  const { authIdentity } = await container.resolve('auth').register('emailpass', { body })
  await container.resolve('auth').updateAuthIdentities({ id: authIdentity.id, app_metadata: { user_id: user.id } })
}
