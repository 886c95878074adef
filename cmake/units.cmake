# Unity builds: many sources are compiled as one translation unit, called a unit here.
# Parsing and instantiating Asio, Beast and JSON costs each unit as much as 5,000 lines of our own code do.
# Units are chosen by folder, not by count as CMake's own are, so that a new file changes one unit only.

# Compiles the sources that follow as the unit `name` of the target.
# May be called several times for one unit.
function(dockherd_add_sources target name)
  get_property(known GLOBAL PROPERTY dockherd_units)
  if(NOT name IN_LIST known)
    set_property(GLOBAL APPEND PROPERTY dockherd_units ${name})
    set(unit ${CMAKE_BINARY_DIR}/units/${name}.cpp)
    if(NOT EXISTS ${unit})
      file(WRITE ${unit} "")
    endif()
    target_sources(${target} PRIVATE ${unit})
    target_include_directories(${target} PRIVATE ${CMAKE_SOURCE_DIR})
    # g++ takes every source of a unit for a header, and warns of types from its anonymous namespace.
    target_compile_options(${target} PRIVATE $<$<CXX_COMPILER_ID:GNU>:-Wno-subobject-linkage>)
  endif()
  foreach(source ${ARGN})
    # Relative paths, so that ccache finds the unit again in another checkout.
    cmake_path(ABSOLUTE_PATH source)
    cmake_path(RELATIVE_PATH source BASE_DIRECTORY ${CMAKE_SOURCE_DIR})
    set_property(GLOBAL APPEND_STRING PROPERTY dockherd_unit_${name} "#include \"${source}\"\n")
  endforeach()
endfunction()

# Called once, when all targets are declared. Leaves unchanged units untouched.
function(dockherd_write_units)
  get_property(names GLOBAL PROPERTY dockherd_units)
  foreach(name ${names})
    get_property(text GLOBAL PROPERTY dockherd_unit_${name})
    file(CONFIGURE OUTPUT ${CMAKE_BINARY_DIR}/units/${name}.cpp CONTENT "${text}")
  endforeach()
endfunction()
