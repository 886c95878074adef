#include "agent/ingress/web_config.hpp"

#include "base/text.hpp"
#include "model/path_depth.hpp"

namespace dockherd::agent {

namespace {

/// A buffer must hold a request's headers, and what is added to them. The cache of patterns costs
/// more than our short patterns do, and maps do not use it.
constexpr std::string_view web_tuning = R"(  tune.bufsize 73728
  tune.maxrewrite 4096
  tune.http.maxhdr 256
  tune.pattern.cache-size 0
)";

constexpr std::string_view frontend_defaults = R"(defaults
  mode http
  timeout http-request 30s
  timeout http-keep-alive 1m
  timeout client 1h
  option clitcpka
)";

constexpr std::string_view backend_defaults = R"(defaults
  mode http
  balance roundrobin
  timeout connect 1s
  timeout server 1d
  timeout tunnel 24d
  retries 5
  option redispatch 1
  option srvtcpka
)";

constexpr std::string_view patient_defaults = R"(  srvtcpka-idle 15s
  srvtcpka-intvl 5s
  srvtcpka-cnt 10
)";

constexpr std::string_view retrying_defaults = R"(  srvtcpka-idle 3s
  srvtcpka-intvl 1s
  srvtcpka-cnt 3
  retry-on conn-failure empty-response
)";

/// For load balancers, at any host name. HAProxy checks it before all rules, and does not log it.
constexpr std::string_view health_url = R"(  monitor-uri /.well-known/dockherd/health
  monitor fail unless { str(available),map_str(@DIRECTORY@/options.map) -m found }
)";

/// Finds txn.route by the host name as it is written, by its usual form, by its wildcard, and then
/// by the path alone. The keys end with a "/", so that "/shop" does not lead "/shopping" to itself.
/// @EARLY@ lets most requests skip all further rules.
constexpr std::string_view route_lookup = R"(  acl has_route var(txn.route) -m found
  http-request set-var(txn.route) base,concat(/),map_beg(@DIRECTORY@/routes.map)
@EARLY@  http-request set-var(txn.path) path unless has_route
  http-request set-var(txn.name) req.hdr(host),field(1,:),rtrim(.),lower unless has_route
  http-request set-var(txn.route) var(txn.name),concat(,txn.path,/),map_beg(@DIRECTORY@/routes.map) unless has_route
  http-request set-var(txn.domain) var(txn.name),field(2,.,0) unless has_route
  http-request set-var(txn.route) str(*.),concat(,txn.domain),concat(,txn.path,/),map_beg(@DIRECTORY@/routes.map) unless has_route
  http-request set-var(txn.route) str(),concat(,txn.path,/),map_beg(@DIRECTORY@/routes.map) unless has_route
  @NO_SUCH_NAME@ unless has_route
  http-request set-var(txn.rules) var(txn.route),field(1,/)
  http-request set-var(txn.number) var(txn.rules),field(1,_),ltrim(sx)
  acl is_challenge var(txn.rules) -m str x0_acme
  acl limits_clients var(txn.rules) -m sub _allow _auth
)";

/// The answer to ACME's challenge follows from its token and the account (RFC 8555, 8.3), so every
/// host can give it without hearing of the order.
constexpr std::string_view public_rules =
    R"(  http-request return status 200 content-type text/plain hdr X-Content-Type-Options nosniff lf-string "%[path,field(4,/)].%[var(txn.route),field(2,/)]" if is_challenge
  acl from_private src @PRIVATE@
  acl to_private dst @PRIVATE@
  acl is_private var(txn.rules) -m sub _private
  @NO_SUCH_NAME@ if is_private !from_private || is_private !to_private
  @NO_SUCH_NAME@ if { var(txn.rules) -m sub _notls } { ssl_fc }
  acl is_allowed @CLIENT@,map_ip(@DIRECTORY@/subnets.map),concat(/,txn.number),map_str(@DIRECTORY@/allowed.map) -m found
  @FORBIDDEN@ if { var(txn.rules) -m sub _allow } !is_allowed
  http-request redirect code 308 location https://%[req.hdr(host),field(1,:)]%[pathq] if { var(txn.rules) -m sub _redirect } !{ req.hdr(x-forwarded-proto) -i https }
)";

/// None of the later rules concern a route without a path or options.
constexpr std::string_view simple_exit = R"(  acl is_stream req.hdr(upgrade) -m found
  acl is_stream req.fhdr(accept) -m sub event-stream
  http-request disable-l7-retry if is_simple !METH_GET
  http-request set-var(txn.route) str(r),concat(,txn.number) if is_simple { var(txn.rules) -m sub _retry } !is_stream !is_busy
  http-request allow if { var(txn.rules) -m beg s }
)";

/// These come after the redirect to HTTPS, so that no browser asks for a password before it.
constexpr std::string_view option_rules = R"(  acl is_moved var(txn.rules) -m sub _moved
  http-request set-var(txn.to) var(txn.number),concat(/to),map_str(@DIRECTORY@/options.map) if is_moved
  http-request redirect code 308 location %[req.hdr(x-forwarded-proto)]://%[var(txn.to)]%[pathq] if is_moved !{ req.hdr(host),field(1,:),rtrim(.),lower,strcmp(txn.to) eq 0 }
@PAGES@  acl needs_login var(txn.rules) -m sub _auth
  http-request set-var(txn.salt) var(txn.number),map_str(@DIRECTORY@/passes.map) if needs_login
  http-request set-var(txn.password) http_auth_pass if needs_login
  http-request set-var(txn.hash) http_auth_user,concat(:,txn.password),concat(,txn.salt),sha2(256),hex,lower if needs_login
  http-request return status 401 content-type text/plain hdr WWW-Authenticate 'Basic realm="Restricted", charset="UTF-8"' string "Sign in first.\n" if needs_login !{ var(txn.number),concat(/,txn.hash),map_str(@DIRECTORY@/options.map) -m found }
)";

constexpr std::string_view page_rule =
    R"(  http-request return status 503 content-type "text/html; charset=utf-8" hdr Cache-Control no-store hdr Retry-After 300 file @DIRECTORY@/@FILE@ if { var(txn.rules) -m sub _maintenance } { var(txn.number),concat(/page),map_str(@DIRECTORY@/options.map) -m str @ID@ }
)";

/// A container may take "/public/../metrics" for "/metrics", which its route does not cover. A host
/// name with a "/" would be looked up as a path.
constexpr std::string_view path_rules = R"(  acl is_confined var(txn.rules) -m sub _path
  acl checks_path var(txn.rules) -m sub _path _guard _fallback
  http-request set-var(txn.plain) path,url_dec,lower,concat(/) if checks_path
  acl leaves_route var(txn.plain) -m sub /../ /..; /..\\ \\.. /..? /..\# %2e%2e .%2e %2e. ..%2f ..%5c
  acl leaves_route path -m sub %00
  @BAD_HOST@ if checks_path { req.fhdr(host) -m sub / \\ , @ % }
  @AMBIGUOUS@ if is_confined leaves_route || is_confined !{ var(txn.plain) -m found }
)";

/// A container may take "//admin", "/%61dmin" or "/Admin" for "/admin". Such a request must not get
/// past the limits of a route for that path by way of another route to the same application.
constexpr std::string_view guard_rules = R"(  acl may_guard var(txn.rules) -m sub _guard _fallback
  http-request set-var(txn.name) req.hdr(host),field(1,:),rtrim(.),lower if may_guard
  http-request set-var(txn.domain) var(txn.name),field(2,.,0) if may_guard
  acl guards var(txn.rules) -m sub _guard
  acl guards str(=),concat(,txn.name,/),map_beg(@DIRECTORY@/guards.map) -m found
  acl guards str(=*.),concat(,txn.domain,/),map_beg(@DIRECTORY@/guards.map) -m found
  acl is_ambiguous var(txn.plain) -m sub /./ /../ ; \\
  acl is_ambiguous path,url_dec -m sub //
  acl is_ambiguous var(txn.number),concat(,txn.plain),map_beg(@DIRECTORY@/guards.map) -m found
  acl is_ambiguous var(txn.number),concat(=,txn.name),concat(,txn.plain),map_beg(@DIRECTORY@/guards.map) -m found
  acl is_ambiguous var(txn.number),concat(=*.,txn.domain),concat(,txn.plain),map_beg(@DIRECTORY@/guards.map) -m found
  @AMBIGUOUS@ if may_guard guards is_ambiguous || may_guard guards !{ var(txn.plain) -m found }
)";

/// There are no regular expressions: Debian's HAProxy compiles them to machine code, which systemd
/// forbids the proxy. @BY_DEPTH@ has depth_rules for each number of parts in a route's path.
constexpr std::string_view container_rules = R"(  acl strips var(txn.rules) -m sub _strip
  acl is_sticky var(txn.rules) -m sub _sticky
  http-request set-var(txn.prefix) var(txn.route),field(2,/,0),rtrim(/) if strips || is_sticky
  http-request set-header X-Forwarded-Prefix /%[var(txn.prefix)] if strips
@BY_DEPTH@  http-response add-header Set-Cookie 'dockherd-server-%[var(txn.rules),field(-1,_)]=%s; Path=/%[var(txn.prefix)]; HttpOnly; SameSite=Lax' if is_sticky !{ srv_name,strcmp(txn.server) eq 0 } !{ res.fhdr(set-cookie) -m beg dockherd-server- }
  http-request disable-l7-retry unless METH_GET
)";

/// A route below another one has a cookie of another name, as browsers send both.
constexpr std::string_view depth_rules =
    R"(  http-request set-path /%[path,field(@FIELD@,/,0)] if strips { var(txn.rules) -m end _@DEPTH@ }
  http-request set-var(txn.server) req.cook(dockherd-server-@DEPTH@) if is_sticky { var(txn.rules) -m end _@DEPTH@ }
)";

/// The next host's ingress needs the whole path to find the route, and gets it by Dockherd-Prefix.
constexpr std::string_view public_backend =
    R"(  http-request set-header Dockherd-Prefix /%[var(txn.prefix)] if strips
  http-request set-header Dockherd-Pass %[var(txn.number),map_str(@DIRECTORY@/passes.map)] if limits_clients
  http-request set-var(txn.route) str(s),concat(,txn.number)
  http-request set-var(txn.route) str(r),concat(,txn.number) if { var(txn.rules) -m sub _retry } !is_stream !is_busy
  use_backend %[var(txn.route),field(1,_)]
)";

/// To retry a request, HAProxy copies a whole buffer, which halves its speed. So a host that is
/// busy does without. Then most requests need no more rules.
constexpr std::string_view early_exit = R"(  acl is_busy fe_req_rate gt 1000
  acl is_simple var(txn.route) -m beg s
  http-request allow if is_busy is_simple)";
constexpr std::string_view unless_redirected = " !{ var(txn.route) -m sub _redirect }";

constexpr std::string_view pass_rules =
    R"(  http-request set-var(txn.pass) req.hdr(dockherd-pass) if limits_clients
  @FORBIDDEN@ if limits_clients !{ var(txn.number),concat(/,txn.pass),map_str(@DIRECTORY@/passes.map) -m found }
)";

constexpr std::string_view access_log = R"(  log stdout len 4096 format raw local0
  log-format "access client=%[var(txn.client)] host=%{+Q,+E}[var(txn.host)] method=%{+Q,+E}HM path=%{+Q,+E}HPO status=%ST bytes=%B ms=%Ta server=%s"
  http-request set-var(txn.host) req.hdr(host)
)";

/// Each of three proxies in a row may name the one before it.
constexpr std::string_view proxy_rules =
    R"(  http-request del-header X-Forwarded- -m beg unless from_proxy
  http-request del-header Forwarded unless from_proxy
  http-request del-header X-Real-IP unless from_proxy
  http-request set-var(txn.client) req.hdr_ip(x-forwarded-for,-1) if from_proxy
  http-request set-var(txn.client) req.hdr_ip(x-forwarded-for,-2) if from_proxy client_is_proxy
  http-request set-var(txn.client) req.hdr_ip(x-forwarded-for,-3) if from_proxy client_is_proxy
)";

std::string filled_in(std::string text, const std::map<std::string, std::string>& values) {
  for (const auto& [name, value] : values) {
    for (std::size_t at = 0; (at = text.find(name, at)) != text.npos; at += value.size())
      text.replace(at, name.size(), value);
  }
  return text;
}

/// Says who the client is, to the container and in txn.client.
std::string client_rules(const WebFrontends& frontends, const std::string& scheme) {
  std::string text = "  option forwardfor\n  http-request del-header Dockherd-Prefix\n";
  if (frontends.has_access_log) text += access_log;
  if (frontends.has_access_log || frontends.trusted_proxies)
    text += "  http-request set-var(txn.client) src\n";
  const std::string protocol = "  http-request set-header X-Forwarded-Proto " + scheme;
  if (!frontends.trusted_proxies) return text + protocol + "\n";
  text += "  acl from_proxy always_false\n  acl client_is_proxy always_false\n";
  for (const std::string& subnet : *frontends.trusted_proxies) {
    text.append("  acl from_proxy src ").append(subnet).append("\n");
    text.append("  acl client_is_proxy var(txn.client) -m ip ").append(subnet).append("\n");
  }
  return text.append(proxy_rules) + protocol + " unless { req.hdr(x-forwarded-proto) -m found }\n";
}

/// HTTP and HTTPS each have their own, so that the usual request is not tested for its scheme.
std::string public_frontend(const HaproxySettings& settings, const WebFrontends& frontends,
                            const std::string& scheme) {
  const bool is_secure = scheme == "https";
  std::string text = "frontend " + scheme + "\n";
  text += is_secure ? bind_lines(settings, settings.secure_port,
                                 " ssl crt-list " + settings.directory + "/" + certificate_list +
                                     " ssl-min-ver TLSv1.2 alpn h2,http/1.1")
                    : bind_lines(settings, settings.web_port);
  text.append(health_url)
      .append(client_rules(frontends, scheme))
      .append(route_lookup)
      .append(public_rules)
      .append(simple_exit)
      .append(option_rules);
  text.append(path_rules).append(guard_rules).append(container_rules).append(public_backend);
  std::string pages;
  for (const std::string& id : frontends.pages)
    pages += filled_in(std::string(page_rule),
                       {{"@ID@", id}, {"@FILE@", page_file(frontends.pages, id)}});
  const std::string early = std::string(early_exit).append(is_secure ? "" : unless_redirected);
  return filled_in(text, {{"@EARLY@", early + "\n"},
                          {"@PAGES@", pages},
                          {"@CLIENT@", frontends.trusted_proxies ? "var(txn.client)" : "src"}});
}

/// The first host has checked the client, and says so by a pass.
std::string own_frontend(const HaproxySettings& settings) {
  std::string text = "frontend own\n" + bind_lines(settings, settings.own_port) +
                     "  http-request set-path %[req.fhdr(dockherd-prefix)]%[path] if { "
                     "req.hdr(dockherd-prefix) -m "
                     "found }\n"
                     "  http-request del-header Dockherd-Prefix\n";
  text.append(route_lookup);
  text.append(pass_rules).append(path_rules).append(guard_rules);
  text.append(container_rules).append("  use_backend o%[var(txn.number)]\n");
  return filled_in(text, {{"@EARLY@", ""}});
}

}  // namespace

std::string page_file(const std::set<std::string>& pages, const std::string& id) {
  return "page-" + std::to_string(std::distance(pages.begin(), pages.find(id))) + ".html";
}

std::string web_frontends(const HaproxySettings& settings, const WebFrontends& frontends) {
  std::string by_depth;
  for (std::ptrdiff_t depth = 0; depth <= model::deepest_prefix; ++depth)
    by_depth += filled_in(std::string(depth_rules), {{"@DEPTH@", std::to_string(depth)},
                                                     {"@FIELD@", std::to_string(depth + 2)}});
  std::string text = public_frontend(settings, frontends, "http");
  if (frontends.has_certificates) text += public_frontend(settings, frontends, "https");
  const std::string answer = "http-request return content-type text/plain status ";
  return global_section(settings, "web").append(web_tuning).append(frontend_defaults) +
         filled_in(
             text + own_frontend(settings),
             {{"@BY_DEPTH@", by_depth},
              {"@DIRECTORY@", settings.directory},
              {"@NO_SUCH_NAME@", answer + R"(404 string "No container has this name.\n")"},
              {"@FORBIDDEN@", answer + R"(403 string "Your address is not allowed.\n")"},
              {"@AMBIGUOUS@", answer + R"(400 string "This path may stand for another one.\n")"},
              {"@BAD_HOST@", answer + R"(400 string "The host name is not valid.\n")"},
              {"@PRIVATE@", join({std::begin(private_subnets), std::end(private_subnets)}, " ") +
                                " ::1 fc00::/7"}});
}

std::string web_backends(const WebTables& tables, std::size_t count) {
  std::string text;
  for (const char kind : {'s', 'r', 'o'}) {
    text.append(backend_defaults).append(kind == 'r' ? retrying_defaults : patient_defaults);
    for (std::size_t number = 1; number <= count; ++number) {
      const std::string backend = kind + std::to_string(number), start = backend + "/";
      text += "backend " + backend +
              "\n  use-server %[var(txn.server)] if { var(txn.server) -m found }\n";
      for (auto each = tables.servers.lower_bound(start);
           each != tables.servers.end() && each->first.starts_with(start); ++each)
        text += "  server " + each->first.substr(start.size()) + " " + each->second + "\n";
    }
  }
  return text;
}

}  // namespace dockherd::agent
