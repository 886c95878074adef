// Two checks of our own, which clang-tidy loads with --load. tests/style/clang.py compiles this
// file.
#include <clang-tidy/ClangTidyCheck.h>
#include <clang-tidy/ClangTidyModule.h>
#include <clang-tidy/ClangTidyModuleRegistry.h>

#include <vector>

namespace {

using namespace clang::ast_matchers;
using clang::tidy::ClangTidyCheck;

/// Reports nothing. It keeps all checks out of system headers: clang-tidy 14 walks through Asio,
/// Beast and the standard library for most of its time, and then discards what it found there.
class SkipSystemHeaders final : public ClangTidyCheck {
 public:
  using ClangTidyCheck::ClangTidyCheck;

  void registerMatchers(MatchFinder* finder) override {
    finder->addMatcher(translationUnitDecl(), this);
  }

  /// The translation unit is matched before its children are visited, so the scope applies to them.
  void check(const MatchFinder::MatchResult& result) override {
    std::vector<clang::Decl*> ours;
    for (clang::Decl* declaration : result.Context->getTranslationUnitDecl()->decls()) {
      const auto place = result.SourceManager->getExpansionLoc(declaration->getLocation());
      if (place.isValid() && !result.SourceManager->isInSystemHeader(place))
        ours.push_back(declaration);
    }
    result.Context->setTraversalScope(ours);
  }
};

/// Finds what g++ 12.2 compiles wrongly without a warning. ARCHITECTURE.md describes these traps.
class MiscompiledCoAwait final : public ClangTidyCheck {
 public:
  using ClangTidyCheck::ClangTidyCheck;

  void registerMatchers(MatchFinder* finder) override {
    const auto awaited = hasAncestor(coawaitExpr());
    const auto awaits = expr(anyOf(coawaitExpr(), hasDescendant(coawaitExpr())));
    const auto aggregate = expr(anyOf(initListExpr(), lambdaExpr()));
    const auto chooses_temporary = conditionalOperator(anyOf(
        hasTrueExpression(cxxBindTemporaryExpr()), hasFalseExpression(cxxBindTemporaryExpr())));
    const auto trap =
        stmt(anyOf(cxxBindTemporaryExpr(has(aggregate), awaited), stmt(chooses_temporary, awaited),
                   conditionalOperator(hasDescendant(coawaitExpr())), ifStmt(hasCondition(awaits)),
                   whileStmt(hasCondition(awaits)), switchStmt(hasCondition(awaits))));
    finder->addMatcher(trap.bind("trap"), this);
  }

  void check(const MatchFinder::MatchResult& result) override {
    diag(result.Nodes.getNodeAs<clang::Stmt>("trap")->getBeginLoc(),
         "g++ 12 compiles this co_await wrongly; build the value, or take the result, on a line of "
         "its own");
  }
};

class DockherdModule final : public clang::tidy::ClangTidyModule {
 public:
  void addCheckFactories(clang::tidy::ClangTidyCheckFactories& factories) override {
    factories.registerCheck<SkipSystemHeaders>("dockherd-skip-system-headers");
    factories.registerCheck<MiscompiledCoAwait>("dockherd-miscompiled-co-await");
  }
};

const clang::tidy::ClangTidyModuleRegistry::Add<DockherdModule> registration("dockherd", "");

}  // namespace
