#!/usr/bin/env node
// usage: start-oidc-provider.js ISSUER ADDRESS:PORT
// Runs oidc-provider over HTTP, for a proxy that terminates TLS. The client and the users are in accounts.json.
// The email address and the groups are available only from the UserInfo endpoint, as with Authelia.
const { generateKeyPairSync, randomUUID } = require("node:crypto");
const { text } = require("node:stream/consumers");
const { Provider } = require("oidc-provider");
const { client, users } = require("./accounts.json");

const [issuer, address] = process.argv.slice(2);
const loginForm = `<!doctype html><title>Sign in</title><form method="post">
<input id="username" name="username"><input id="password" name="password" type="password"><button>Sign in</button>
</form>`;
const { privateKey } = generateKeyPairSync("rsa", { modulusLength: 2048 });

const provider = new Provider(issuer, {
  clients: [{ client_id: client.id, client_secret: client.secret, redirect_uris: [client.redirectUri] }],
  claims: { email: ["email", "email_verified"], profile: ["preferred_username", "groups"] },
  cookies: { keys: [randomUUID()] },
  features: { devInteractions: { enabled: false } },
  jwks: { keys: [privateKey.export({ format: "jwk" })] },
  pkce: { required: () => true },
  findAccount,
  loadExistingGrant: grantRequestedScopes,
  renderError: (context, error) => { context.body = error; },
});
provider.proxy = true;
provider.use(handleLoginForm);
const { hostname, port } = new URL(`http://${address}`);
provider.listen(port, hostname, () => console.log("ready"));

function findAccount(_context, name) {
  const { email, groups } = users.find(user => user.name === name);
  const claims = { sub: name, preferred_username: name, email, email_verified: true, groups };
  return { accountId: name, claims: () => claims };
}

// Skips the consent page, as providers do for internal applications.
async function grantRequestedScopes({ oidc }) {
  const grant = new provider.Grant({ clientId: oidc.client.clientId, accountId: oidc.session.accountId });
  grant.addOIDCScope(oidc.params.scope);
  await grant.save();
  return grant;
}

async function handleLoginForm(context, next) {
  if (!context.path.startsWith("/interaction/")) {
    return next();
  }

  const form = new URLSearchParams(await text(context.req));
  const user = users.find(({ name, password }) => name === form.get("username") && password === form.get("password"));
  if (!user) {
    context.body = loginForm;
    return;
  }

  context.status = 303;
  context.redirect(await provider.interactionResult(context.req, context.res, { login: { accountId: user.name } }));
}
