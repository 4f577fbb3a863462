package io.ashlar.controller.sim;

/** What a seed draws from. All but the first narrow it, and add checks that hold only then. */
enum Preset {
  ALL,
  PLACEMENT,
  DRAINS,
  CLASSES,
  MIXED,
  DRILLS,
  CLONES,
  FAMILIES,
  TARGETS,
  MIGRATIONS,
  NETWORK,
  MIRRORS,
  ROLES,
  ADOPTIONS,
  DIVERGENCE,
  IDENTITY,
  EXPAND,
  QUARANTINES,
  CLOUD,
  AGED,
  RESTORES,
  /** As the first, beneath {@link StandingConditions}. */
  STANDING;

  /** A second one doubles the cost, and matters only where controllers fail over. */
  int controllers() {
    return this == MIXED || this == FAMILIES || this == TARGETS || this == ROLES ? 1 : 2;
  }

  Runnable scenario(ClusterRun run) {
    return switch (this) {
      case ALL, STANDING, PLACEMENT, CLASSES -> new RandomScenario(run)::run;
      case DRAINS -> new RandomScenario(run)::upgradeNodePool;
      case MIXED -> new MixedScenario(run)::run;
      case DRILLS -> new DrillScenario(run)::run;
      case CLONES -> new CloneScenario(run)::run;
      case FAMILIES -> new FamilyScenario(run)::run;
      case TARGETS -> new TargetScenario(run)::run;
      case MIGRATIONS -> new MigrationScenario(run)::run;
      case MIRRORS -> new MirrorScenario(run)::run;
      case ROLES -> new RoleScenario(run)::run;
      case NETWORK -> new NetworkScenario(run)::run;
      case DIVERGENCE -> new DivergenceScenario(run)::run;
      case ADOPTIONS -> new AdoptionScenario(run)::run;
      case IDENTITY -> new IdentityScenario(run)::run;
      case CLOUD -> new PoolClaimScenario(run)::run;
      case RESTORES -> new RestoreScenario(run)::run;
      case AGED -> new AgedScenario(run)::run;
      case QUARANTINES -> new QuarantineScenario(run)::run;
      case EXPAND -> new AutoExpandScenario(run)::run;
    };
  }
}
